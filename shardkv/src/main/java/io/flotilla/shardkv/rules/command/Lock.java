package io.flotilla.shardkv.rules.command;

/**
 * A prepared part. Its keys cannot change until home has decided.
 *
 * @param prepare the command that took the lock
 * @param ticket the shard's modification counter at that time. It tells this lock from one that a
 *     late duplicate of its command takes. If this lock changes a key, the later one has a higher
 *     ticket. If it changes nothing, applying it twice is harmless
 */
public record Lock(KvCommand.Prepare prepare, long ticket) {
  /** A transaction has at most one lock in a shard. */
  public record Id(int shard, TransactionId transaction) implements Comparable<Id> {
    @Override
    public int compareTo(Id other) {
      return shard != other.shard
          ? Integer.compare(shard, other.shard)
          : transaction.compareTo(other.transaction);
    }
  }

  public Id id() {
    return prepare.lock();
  }

  /** Whether either branch changes a key. */
  public boolean mayWrite() {
    return prepare.part().claims().stream().anyMatch(Part.Claim::isWrite);
  }

  /** The step that asks home about this lock. */
  public Step.End end() {
    return new Step.End(prepare.home(), prepare.id(), prepare.shard());
  }
}
