package io.flotilla.shardkv.store.table;

import java.util.Arrays;

/**
 * Collects the fingerprints for a {@link KeyFilter} while a table is written, because their number
 * is known only at the end. On the file loop.
 */
final class FilterBuilder {
  private long[] fingerprints = new long[1 << 6];
  private int size;

  /** Adds the first {@code length} bytes of the array, which it does not keep. */
  void add(byte[] tableKey, int length) {
    if (size == fingerprints.length) {
      fingerprints = Arrays.copyOf(fingerprints, size * 2);
    }
    fingerprints[size++] = KeyFilter.fingerprint(tableKey, length);
  }

  KeyFilter build() {
    KeyFilter filter = KeyFilter.sized(size);
    for (int i = 0; i < size; i++) {
      filter.add(fingerprints[i]);
    }
    return filter;
  }
}
