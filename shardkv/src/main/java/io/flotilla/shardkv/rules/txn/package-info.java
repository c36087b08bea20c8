/**
 * The values of transactions, and their encoding. The rules are in the parent package.
 *
 * <p>A transaction is named by a {@code TransactionId} in its home shard. Each other group first
 * takes a {@code Lock} for its {@code Part}. Home then stores a {@code Decision}, and {@code Step}s
 * carry its {@code Verdict} to the locks.
 */
package io.flotilla.shardkv.rules.txn;
