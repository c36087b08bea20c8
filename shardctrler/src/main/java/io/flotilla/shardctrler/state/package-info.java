/**
 * The state that the controller replicates, and the deterministic rules that change it. They share
 * a package, so that nothing else can change the state.
 *
 * <pre>
 * ControllerMachine                            applies the log
 * ├ GroupRules, ShardRules, MoveRules          nodes and groups; targets; moves
 * ├ ReplicaRules, PlacementRules               replacements; automatic placement
 * ├ ReplicaTargets, DrainPlan                  where a replica goes; a drain around full disks
 * ├ ReplicaGoals                               how many replicas a group needs
 * └ LevelRules, Evacuation                     the feature level; lost groups
 * ControllerState, RebuiltState                the state; its start after a rebuild
 * ├ OperatorSettings                           what a rebuild keeps of the operators' orders
 * ├ MapDraft, MapVersions, MapDelta            the shard map and its versions
 * ├ Move                                       the move of one shard
 * ├ Replacements, Replacement, Seats           changes of replicas; the controller's own
 * ├ PlacementState, FailureDomain              what placement remembers; zone and host
 * ├ Tolerance, ToleranceCheck                  whether the groups survive the loss of one
 * ├ OtherSites                                 standbys and unfenced predecessors
 * └ SessionBlocks                              leased session ids
 * CommandCodec, StateCodec, PlacementCodec     log entries and checkpoints as bytes
 * </pre>
 */
package io.flotilla.shardctrler.state;
