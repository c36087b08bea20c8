/**
 * The replicas of this node, as its services use them.
 *
 * <pre>
 * NodeState        where services look up replicas, the map and the feature level
 * OpenGroup        one replica, with its Raft group and its state machine
 * ├ PausableGroup  holds proposals while a cut is taken
 * │ ├ GatheredPrepares  gives prepares that arrive together one entry
 * │ └ EraOpener    logs a new era before a leader's first proposal
 * ├ LogGate        makes writes take turns at a full log
 * └ CopyGate       holds writes that would keep a move from ending
 *   └ CopyShare    how much the writers of one moving shard may change
 * GroupShard       names a shard in one group
 * </pre>
 */
package io.flotilla.shardkv.service.replica;
