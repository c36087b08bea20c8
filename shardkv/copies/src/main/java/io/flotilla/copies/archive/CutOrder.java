package io.flotilla.copies.archive;

import io.flotilla.client.cut.Cut;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Compares the cuts of one cluster. Those of one history have one order. */
public final class CutOrder {
  private CutOrder() {}

  /**
   * Moves each cut before those that it precedes. A cut with a clearly later time stays where it
   * is, because the positions go back when all disks are restored from a copy.
   */
  public static void sort(List<Cut> cuts) {
    for (int next = 1; next < cuts.size(); next++) {
      for (int at = next; at > 0 && precedes(cuts.get(at), cuts.get(at - 1)); at--) {
        Collections.swap(cuts, at, at - 1);
      }
    }
  }

  private static boolean precedes(Cut one, Cut other) {
    return isAtOrBefore(one, other) && ClockRegressions.stepBack(one, other).isEmpty();
  }

  /** Whether {@code later} holds every change of {@code earlier}, as far as the two can tell. */
  static boolean isWithin(Cut earlier, Cut later) {
    return earlier.shardCount() == later.shardCount()
        && IntStream.range(0, earlier.shardCount())
            .allMatch(shard -> earlier.position(shard) <= later.position(shard))
        && earlier.token().undoneBy(later.token()).isEmpty();
  }

  /** Whether no shard has changed under another leader, so that both are of one history. */
  public static boolean haveSameEras(Cut one, Cut other) {
    return Arrays.equals(one.eras(), other.eras());
  }

  /** Whether nothing has changed between the two. */
  static boolean isSame(Cut one, Cut other) {
    return Arrays.equals(one.positions(), other.positions()) && isWithin(one, other);
  }

  /** Clocks can be wrong, so they order only those cuts that hold the same changes. */
  public static boolean isAtOrBefore(Cut earlier, Cut later) {
    return isSame(earlier, later)
        ? !earlier.time().isAfter(later.time())
        : isWithin(earlier, later);
  }
}
