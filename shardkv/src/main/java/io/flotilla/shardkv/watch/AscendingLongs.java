package io.flotilla.shardkv.watch;

import java.util.Arrays;

/** A queue of ascending numbers without boxing. Its memory follows its size. */
final class AscendingLongs {
  private static final int SPARE_MIN = 4;

  private long[] values = new long[0];
  private int start;
  private int end;

  int size() {
    return end - start;
  }

  long get(int index) {
    return values[start + index];
  }

  void add(long value) {
    if (end == values.length) {
      compact();
    }
    values[end++] = value;
  }

  /** How many numbers are below {@code bound}. */
  int countBelow(long bound) {
    int found = Arrays.binarySearch(values, start, end, bound);
    return (found >= 0 ? found : -found - 1) - start;
  }

  void removeFirst(int count) {
    start += count;
    if (size() + SPARE_MIN < values.length / 4) {
      compact();
    }
  }

  /** Reuses the array while it has a fitting size, so that a steady load allocates nothing. */
  private void compact() {
    int size = size();
    boolean fits = size < values.length * 3L / 4 && size >= values.length / 4;
    long[] target = fits ? values : new long[2 * size + SPARE_MIN];
    System.arraycopy(values, start, target, 0, size);
    values = target;
    start = 0;
    end = size;
  }
}
