/**
 * The rules of Raft for one group as a deterministic state machine: messages and ticks go in, one
 * {@link io.flotilla.raft.core.ready.Ready} comes out saying what must now happen.
 *
 * <pre>
 * RaftCore                            the entry point for the host
 * ├ CoreConfig                        settings
 * ├ ProposeOutcome                    whether a proposal was appended
 * ├ TermCheck                         checks the term of each message (5.1)
 * ├ Replica                           term, vote, log; role changes (figure 4)
 * │ ├ VoteRules                       grants or refuses a vote (5.2, 5.4)
 * │ ├ LostLogGuard                    no vote until lost entries are back
 * │ ├ ElectionTimer, VoteSync         election timeout; the wait for slow fsyncs
 * │ └ ReplicaClock                    time, without quiescent periods
 * ├ Role                              the rules of the present role
 * │ ├ Follower                        takes entries from the leader (5.3)
 * │ ├ PreCandidate, Candidate, Tally  campaign and count votes (5.2; thesis 9.6)
 * │ └ Leader                          appends, replicates and commits
 * │   ├ Commitment                    advances the commit index (5.4.2)
 * │   ├ Replicator, ProgressTracker   send entries to the peers (5.3)
 * │   │ ├ Progress, Inflights         a peer's position; unacknowledged messages
 * │   │ └ RemovedPeer                 whether a peer knows of its removal
 * │   ├ Heartbeats, ReadQueue         confirm leadership and reads (5.2; thesis 6.4)
 * │   ├ LeaderChanges                 allows one of these two at a time
 * │   │ ├ Reconfiguration             changes the members (section 6)
 * │   │ └ LeadershipTransfer          makes another replica lead (thesis 3.10)
 * │   └ Quiescence                    stops the heartbeats of an idle group
 * └ ReportedState                     finds what is new for the host
 * </pre>
 *
 * <p>The subpackages hold the log, the messages, the quorums and the output. Section numbers are
 * those of the paper; those of Ongaro's thesis say so.
 */
package io.flotilla.raft.core;
