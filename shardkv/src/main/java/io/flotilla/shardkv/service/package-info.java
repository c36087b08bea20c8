/**
 * Executes client calls on the groups of a data node. The calls come from {@code endpoint}, and
 * {@code message} converts them.
 *
 * <pre>
 * Operations, OpenGroup        admit calls to the local groups
 * ├ PendingOperation, Caller   a call; the receiver of its outcome
 * ├ Admission                  takes a call through the gates again
 * ├ WaitingRoom, WaitQueue     hold each WaitingCall, by reason and within bounds
 * │ └ FairQueue, Sender        the turns of users, and of their connections
 * ├ PausableGroup              holds proposals while a cut is taken
 * │ └ EraOpener                logs a new era before a leader's first proposal
 * ├ LevelGate                  refuses calls above the feature level
 * ├ ShardGate                  checks ownership; holds calls during a move
 * ├ Reads, Scans               serve gets and pages
 * ├ FollowerReads              serves those that need no leader
 * │ └ IndexWaits               gives up on a replica that is behind or cut off
 * ├ Writes, WriteThrottle         propose; slow writes that outpace a copy or the files
 * ├ LogGate                    makes writes take turns at a full log
 * ├ SpaceGate, Shortages       refuse new data above a disk's quota
 * ├ LockQueues, KeyUses        hold writes that meet a lock
 * │ ├ LockWaiters             the calls that wait in one shard
 * │ └ AwaitedKeys, Priorities  what a call waits for; keys kept for a caller that lost
 * ├ LockedReads                holds reads that meet a lock
 * ├ ExpiryGate                 removes due keys first; holds calls meanwhile
 * │ └ Deadlines                tells due keys from those that a lock keeps alive
 * ├ Traffic                    counts calls by shard
 * └ OperationStats             measures calls; reports each SlowOperation
 * TaskLimiter                  limits concurrent tasks
 * Pace                         a rate at which small work passes large
 * </pre>
 */
package io.flotilla.shardkv.service;
