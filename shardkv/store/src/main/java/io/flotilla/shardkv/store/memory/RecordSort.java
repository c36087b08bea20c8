package io.flotilla.shardkv.store.memory;

import com.google.common.primitives.Ints;
import java.util.Arrays;

/**
 * Sorts records by key. It sorts numbers that hold the first distinguishing bytes of a key and its
 * position, and compares whole keys only where those bytes are equal. Pure.
 */
final class RecordSort {
  private RecordSort() {}

  static int[] byKey(RowPages pages, int[] records) {
    if (records.length < 2) {
      return records;
    }
    int shared = Integer.MAX_VALUE;
    for (int i = 1; i < records.length; i++) {
      shared = Math.min(shared, pages.mismatch(records[0], records[i]));
    }
    long positions = Long.highestOneBit(records.length) * 2 - 1;
    long[] ranks = new long[records.length];
    for (int i = 0; i < records.length; i++) {
      ranks[i] = ((pages.keyWord(records[i], shared) ^ Long.MIN_VALUE) & ~positions) | i;
    }
    Arrays.sort(ranks);
    int[] sorted = new int[records.length];
    int tieFrom = 0;
    for (int i = 0; i < sorted.length; i++) {
      sorted[i] = records[(int) (ranks[i] & positions)];
      if (i + 1 == sorted.length || (ranks[i] | positions) != (ranks[i + 1] | positions)) {
        if (i > tieFrom) {
          Ints.asList(sorted).subList(tieFrom, i + 1).sort(pages::compareKeys);
        }
        tieFrom = i + 1;
      }
    }
    return sorted;
  }
}
