package io.flotilla.shardkv.rules.command;

/**
 * Home's final word to one shard: the lock with {@code ticket} applies {@code branch}, and any
 * other lock of the transaction applies nothing.
 */
public record Verdict(Branch branch, long ticket) {
  /** Frees a lock without an effect. */
  public static final Verdict RELEASE = new Verdict(Branch.NONE, 0);
}
