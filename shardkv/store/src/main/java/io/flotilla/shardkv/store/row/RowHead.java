package io.flotilla.shardkv.store.row;

import java.util.Optional;

/**
 * What a write must know about the row that it replaces.
 *
 * @param counter the row's version
 * @param valueBytes the length of its value
 */
public record RowHead(long counter, int valueBytes, Lifetime lifetime) {
  /** The version of the row's last write, which a rewrite by the server does not change. */
  public long writtenVersion() {
    return lifetime.isRewritten() ? lifetime.writtenVersion() : counter;
  }

  /** The lifetime of a key, which has no end while the key is absent. */
  public static Lifetime lifetimeOf(Optional<RowHead> head) {
    return head.isPresent() ? head.get().lifetime : Lifetime.FOREVER;
  }

  /** The head of a row; empty if there is no row, or only a tombstone. */
  public static Optional<RowHead> of(Optional<Row> row) {
    return row.isEmpty() || row.get().isTombstone()
        ? Optional.empty()
        : Optional.of(row.get().head());
  }
}
