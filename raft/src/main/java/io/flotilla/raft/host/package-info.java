/**
 * Starts a node and gives its replicas their turns. Owns the order of persisting, sending and
 * applying, but none of the rules of Raft.
 *
 * <pre>
 * Node                            starts and stops a node
 * ├ NodeConfig, Seams             settings; loops, disk and network
 * ├ NodeListener, StartFailure    lifecycle events; why a start failed
 * ├ NodeRole, NodeAccess          controller or data role; what it may use
 * ├ Identity, IdentityFile        owner of the data directory
 * ├ Bootstrap, ClusterName        join a cluster; check its name
 * ├ ClusterLevel                  feature level and controller incarnation
 * ├ ReleaseCheck                  refuses nodes that are more than one release older
 * ├ PeerDiscovery                 finds controller nodes at new addresses
 * ├ LinkMonitor, LinkHealth         ping peers and report dead links
 * └ GuardedNode                   the node's side of the rollback check
 * RaftHost                        opens, runs and removes replicas
 * ├ GroupSpec, GroupListener      a replica to open; its status changes
 * ├ ReplicaFactory                assembles a replica
 * ├ HostObserver                  elections and transfers of all replicas
 * ├ ClosedReplicas                log state of replicas that are not open
 * ├ Ticker, QuiescentReplicas  ticks; which replicas need none
 * ├ DiskSpace                     reports a full disk; hands leaderships over
 * │ └ DiskQuota, DiskWatermarks       when a disk is above its quota
 * ├ SlownessDetector                 compares disk and link with the peers; hands leaderships over
 * │ └ SlownessVerdict             when a node is slow, and when it is well again
 * ├ ZoneWatch                     hands leaderships to a better leader zone
 * ├ TurnQueue                     replicas with work for the next turn
 * ├ LoopTurn                      the order of send, persist and apply
 * │ └ Promises                    holds votes and acknowledgements until the fsync
 * ├ SpaceReclaimer, CompactService   frees the space of dead data; on request
 * ├ CatchUp                       reports when a restarted node is up to date
 * └ GracefulShutdown              transfers leadership before a stop
 * ReplicaReports                  replica state for a controller rebuild
 * VoterChanges                    answers the controller's requests for voters
 * </pre>
 *
 * <p>{@code raft.replica} runs a single replica; {@code raft.directory} maintains the data
 * directory.
 */
package io.flotilla.raft.host;
