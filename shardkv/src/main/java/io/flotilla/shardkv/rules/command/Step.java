package io.flotilla.shardkv.rules.command;

/** What leaders do to finish a transaction without its client. Each step is idempotent. */
public sealed interface Step {
  /** The shard whose owner executes the step. */
  int shard();

  /** Applies a verdict to a lock, and frees it. */
  record Resolve(Lock.Id lock, Verdict verdict) implements Step {
    @Override
    public int shard() {
      return lock.shard();
    }
  }

  /**
   * Asks home for the verdict on the lock in {@code participant}. Aborts an undecided transaction.
   */
  record End(int shard, OpId id, int participant) implements Step {}

  /** Removes a decision that all participants have applied. */
  record Forget(TransactionId id) implements Step {
    @Override
    public int shard() {
      return id.home();
    }
  }
}
