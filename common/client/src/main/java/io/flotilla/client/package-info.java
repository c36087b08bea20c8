/**
 * The client: routes each call to the leader of its shard's group, retries under one operation id
 * until there is an answer or the deadline has passed, and tells "did not happen" from "unknown".
 *
 * <pre>
 * KeyValueStore                           the calls that read and write keys
 * FlotillaClient                          implements them for a cluster
 * ├ ClientCore, CallOptions               what its views share; what they do not
 * ├ Bulk, Flushes                         pace calls for many keys; wait for writes
 * ├ Futures                               stages that pass cancellation on
 * ├ ClientConfig, ClientSeams             settings; loop, network and randomness
 * ├ ReadLevel                             linearizable or stale
 * ├ VersionedValue, PutResult, ScanPage   results
 * ├ PutOptions, Lease, ExpiryRequests     lifetimes, leases and their requests
 * ├ FlotillaException                     why a call failed
 * ├ Requests                              checks arguments and builds requests
 * ├ PendingLimit, Inbox                   bound pending calls; pass them to the loop
 * ├ OptimisticTransaction                 runs the function of atomically until it commits
 * │ ├ TransactionScope, ConflictBackoff   its reads and writes; delays after conflicts
 * │ ├ RunStages, RunRead                  what a run waits for; one of its reads
 * │ ├ KeyPriorities                       gives a run priority after conflicts
 * │ └ FunctionRunner                      finds the store behind a wrapper
 * ├ Calls                                 sends and retries until the deadline
 * │ ├ PendingCall, Attempt, AttemptTable  a call, one try, the tries under way
 * │ ├ DueHeap                             timeouts
 * │ ├ Lane                                tells queued attempts from lost ones
 * │ ├ Sessions, Session, Sequence         give each write its operation id
 * │ ├ ShardRouter                         the group and node for a shard
 * │ └ NodeStreams, NodeStream, FramePace  one batched stream a node; when it sends
 * ├ Range, RangeCall                      selects keys; reads them from all shards
 * │ ├ Count                               adds up what the owners count
 * │ └ Scan, ScanRows                      ask all owners for a page; merge their rows
 * ├ MapWatch, ShardMaps                   keep the shard map current; convert it
 * └ Endpoints, Reachability               the nodes to ask; the addresses that work
 * AdminClient                             calls the controller
 * ReplicaClient                           calls the replicas of a group
 * ├ LeaderCalls                           repeats a call until the leader answers
 * ├ ReplicaState                          the status of one replica
 * ├ Verification, ReplicaDigest           compare the data of replicas
 * └ GroupBackup, BackupPage               a group's backup and its rows
 * TransactionRun, CommitTry    coordinate a transaction; one try of it
 * ├ TransactionParts           divides it among shards
 * └ TransactionLimits          validates it
 * </pre>
 */
package io.flotilla.client;
