/**
 * Runs one replica: connects its core to requests, the state machine, checkpoints and snapshots.
 * Internal; only this module uses it.
 *
 * <pre>
 * GroupRecovery                         reconciles checkpoint and log at a start
 * GroupRunner                           carries out the core's work in each turn
 * ├ GroupHandle                         takes requests and answers each once
 * │ ├ Proposals                         writes that wait to be applied
 * │ ├ ReadRequests, ReadBatcher, Lease  reads by quorum round or by lease
 * │ ├ RoundTimer                        times the rounds of writes and reads
 * │ └ ChangeRequests                    membership changes and leadership transfers
 * ├ TurnRecords                         log records for the next turn
 * ├ Applier, TurnBudget                 apply entries; bound the time for it
 * ├ Checkpoints                         schedules checkpoints
 * ├ SnapshotTraffic, SnapshotReplica    send, receive and install snapshots
 * │ └ SnapshotLoan                      when a former leader sends the snapshot
 * ├ RetainedLog                         keeps the entries after a sent snapshot
 * └ ReplicaPorts                        the node's services for a replica
 *   ├ LogBudget                         bounds the log of all replicas together
 *   └ StallGuard                        reports and deposes a leader without progress
 *     └ WriteDelay                      the write latency of the node's log
 * </pre>
 */
package io.flotilla.raft.replica;
