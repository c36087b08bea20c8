package io.flotilla.shardkv.rules.command;

/**
 * The operation id that a caller gave to a transaction. Each try has another id of its own.
 *
 * @param isLast whether an abort of this try is the outcome of the transaction
 */
public record RequestId(OpId id, boolean isLast) {}
