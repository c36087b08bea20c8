/**
 * Drives the cores of one node's groups: owns the order in which things are persisted, sent and
 * applied, and none of the rules.
 *
 * <pre>
 * Node                                  starts and stops a node
 * ├ NodeConfig, Seams                   settings; loops, disk and network
 * ├ NodeListener, StartFailure          how the start went
 * ├ NodeRole, NodeAccess                controller or data role; what it may use
 * ├ Identity, IdentityFile, BootFile    owner of the directory; count of starts
 * ├ Ballast                             reserves space for a start on a full disk
 * ├ DirectoryWatch                      notices a removed data directory
 * ├ Bootstrap, ClusterName              join a cluster; check its name
 * ├ ClusterLevel                        feature level and controller incarnation
 * ├ PeerDiscovery                       finds controller nodes at new addresses
 * ├ LinkWatch, LinkHealth               ping peers and report dead links
 * └ GuardedNode                         the node's side of the rollback check
 * RaftHost                              opens, runs and removes replicas
 * ├ GroupSpec, GroupRecovery            create a replica, or restore it from disk
 * ├ ClosedReplicas                      log state of replicas that are not open
 * ├ TickWheel, QuiescentReplicas        ticks; which replicas need none
 * ├ Turns, TurnQueue                    replicas with work for the next turn
 * ├ LoopTurn                            the order of send, persist and apply
 * │ ├ Promises                          holds votes and acknowledgements until the fsync
 * │ └ TurnBudget, LogReader             bound the time to apply; load old entries
 * ├ LogBudget, WriteDelay               bound the log's size; measure its latency
 * ├ CatchUp                             tells when a restarted node is up to date
 * ├ GracefulShutdown                    transfers leadership before a stop
 * └ GroupRunner                         runs one replica's core
 *   ├ ReplicaPorts, GroupListener       what the node provides; status changes
 *   ├ GroupHandle                       takes requests and answers each once
 *   │ ├ Proposals                       writes that wait to be applied
 *   │ ├ ReadRequests, Reads, Lease      reads by quorum round or by lease
 *   │ └ ChangeRequests                  membership changes and leadership transfers
 *   ├ LeaderPlacement, LeaderChoice     when and where leadership should move
 *   ├ TurnRecords                       the log records for the next turn
 *   ├ Applier, Checkpoints              apply entries; schedule checkpoints
 *   ├ SnapshotTraffic, SnapshotReplica  send, receive and install snapshots
 *   └ RetainedLog                       keeps the entries after a sent snapshot
 * ReplicaReports                        replica state for a controller rebuild
 * </pre>
 */
package io.flotilla.raft.host;
