/**
 * The commands in the log of a data group, and their results. The parent package applies them.
 * Pure.
 *
 * <p>A transaction is named by a {@code TransactionId} in its home shard. Each other group first
 * takes a {@code Lock} for its {@code Part}. Home then stores a {@code Decision}, and {@code Step}s
 * carry its {@code Verdict} to the locks.
 *
 * <pre>
 * KvCommand, Limits                     all commands; the replicated limits
 * ├ OpId, RequestId                     the ids by which a retry is recognised
 * ├ Change, ChangeTarget                each write to one key; what it can do with that key
 * ├ RequestedLifetime, Outage           how long a key should live; what extends a lease
 * ├ ReservedStep                        a step of a shard's only writer
 * └ PieceCursor                         the position that a move has reached
 * KvResult, Answer                      the result of a command; what a session records
 * └ Vote, Branch, Unmet, Report         the results of a transaction's parts
 * TransactionWriter, TransactionReader  transactions as bytes
 * </pre>
 */
package io.flotilla.shardkv.rules.command;
