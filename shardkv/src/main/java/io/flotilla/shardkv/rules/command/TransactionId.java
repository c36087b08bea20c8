package io.flotilla.shardkv.rules.command;

/**
 * Names one try of a transaction by its operation id in the shard {@code home}, which decides it.
 */
public record TransactionId(int home, long session, long seq) implements Comparable<TransactionId> {

  public static TransactionId of(int home, OpId id) {
    return new TransactionId(home, id.session(), id.seq());
  }

  @Override
  public int compareTo(TransactionId other) {
    if (home != other.home) {
      return Integer.compare(home, other.home);
    }
    return session != other.session
        ? Long.compare(session, other.session)
        : Long.compare(seq, other.seq);
  }
}
