package io.flotilla.shardkv.rules.txn;

import io.flotilla.shardkv.rules.OpId;
import java.util.Comparator;

/**
 * Names one try of a transaction by its operation id in the shard {@code home}, which decides it.
 */
public record TransactionId(int home, long session, long seq) implements Comparable<TransactionId> {
  private static final Comparator<TransactionId> ORDER =
      Comparator.comparingInt(TransactionId::home)
          .thenComparingLong(TransactionId::session)
          .thenComparingLong(TransactionId::seq);

  public static TransactionId of(int home, OpId id) {
    return new TransactionId(home, id.session(), id.seq());
  }

  @Override
  public int compareTo(TransactionId other) {
    return ORDER.compare(this, other);
  }
}
