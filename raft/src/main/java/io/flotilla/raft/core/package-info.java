/**
 * The rules of Raft for one group as a deterministic state machine: messages and ticks go in, one
 * {@link io.flotilla.raft.core.Ready} comes out saying what must now happen.
 *
 * <pre>
 *  RaftCore                                  the door: what a host may call
 *  ├ Admission                               which messages count: terms (5.1)
 *  ├ Replica                                 term, vote, log; from role to role (figure 4)
 *  │  ├ VoteRules, ElectionTimer, LostLogGuard    who votes for whom, and when (5.2, 5.4)
 *  │  └ RaftLog, MembershipHistory           what is durable, committed, in force
 *  ├ Role                                    what a replica is in its term
 *  │  ├ Follower                             takes the log from a leader (5.3)
 *  │  ├ PreCandidate, Candidate              campaign (5.2; thesis 9.6)
 *  │  └ Leader
 *  │     ├ Commitment                        what is committed (5.4.2)
 *  │     ├ Replicator, PeerSet, Progress     what is sent to whom (5.3)
 *  │     ├ Heartbeats, ReadQueue             that it still leads (5.2; thesis 6.4)
 *  │     ├ LeaderChanges                        who comes after it (section 6; thesis 3.10)
 *  │     │  └ Reconfiguration, LeadershipTransfer
 *  │     └ Quiescence                           when there is nothing to do
 *  └ HostView, ReadyBuilder                  what the host is told next
 * </pre>
 *
 * <p>Section numbers are those of the paper; those of Ongaro's thesis say so.
 */
package io.flotilla.raft.core;
