package io.flotilla.copies.archive;

import io.flotilla.client.cut.Cut;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Compares the cuts of one cluster. Each was true at some instant, so they have one order. */
final class CutOrder {
  private CutOrder() {}

  /** Whether {@code later} holds every change that {@code earlier} holds. */
  static boolean isWithin(Cut earlier, Cut later) {
    return earlier.shardCount() == later.shardCount()
        && IntStream.range(0, earlier.shardCount())
            .allMatch(shard -> earlier.position(shard) <= later.position(shard));
  }

  /** Whether nothing has changed between the two. */
  static boolean isSame(Cut one, Cut other) {
    return Arrays.equals(one.positions(), other.positions());
  }

  /** Clocks can be wrong, so they order only those cuts that hold the same changes. */
  static boolean isAtOrBefore(Cut earlier, Cut later) {
    return isSame(earlier, later)
        ? !earlier.time().isAfter(later.time())
        : isWithin(earlier, later);
  }
}
