/**
 * The rules that hold at every step of every run of a simulated cluster, one small class each.
 *
 * <p>A judge only reads replicas, through {@link
 * io.flotilla.bench.simulation.judge.ObservedReplica}, so tests can show it invalid states.
 * Everything runs on the simulation's thread.
 *
 * <pre>
 * Judges, Judge                                      all rules; one rule
 * ├ (what the rules see)
 * │ ├ ObservedReplica, ReplicaView, ReplicaIdentity  a replica's last state, details and identity
 * │ ├ Logs, Truth                                    changes of logs; all that was committed
 * │ └ LivingGroups                                   skips groups that have left
 * ├ (Raft)
 * │ ├ ElectionSafety, OneVote                        one leader a term; one vote a replica and term
 * │ ├ LeaderAppendOnly                               a leader only appends
 * │ ├ LogMatching                                    logs that share an entry agree up to it
 * │ ├ LeaderCompleteness                             later leaders have all committed entries
 * │ ├ StateMachineSafety                             replicas have the same entries and effects
 * │ ├ MessageTerm                                    messages carry their sender's term
 * │ ├ Monotonicity                                   term, commit and applied index never fall
 * │ ├ PromisesKept                                   terms and acknowledged entries survive crashes
 * │ ├ OverlappingQuorums                             quorums of successive memberships overlap
 * │ └ SnapshotBehindCommit                           checkpoints hold only committed entries
 * ├ (moves)
 * │ ├ OneOwner, DecidedOwner                         at most one owner, named by the controller
 * │ ├ FencesGrow, CountersGrow                       fences and modification counters never fall
 * │ ├ FrozenUnchanged                                a frozen shard does not change
 * │ ├ ExactCopy                                      the copy equals the source up to the cursor
 * │ ├ CompleteCopy, ReadyMatchesSource               a finished copy has the source's counts
 * │ ├ OneEnd, MoveCanFinish                          a move ends once, and can always end
 * │ ├ NothingLeft                                    a released shard leaves no rows
 * │ └ OtherShardsServe                               other shards stay in service
 * ├ CutExisted                                       a cut is the state at one moment of its call
 * └ (sessions)
 *   ├ OneAnswer                                      an operation has the same answer everywhere
 *   └ SessionsStayExpired                            an expired session stays expired
 * </pre>
 */
package io.flotilla.bench.simulation.judge;
