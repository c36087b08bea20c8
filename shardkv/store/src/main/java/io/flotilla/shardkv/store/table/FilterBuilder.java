package io.flotilla.shardkv.store.table;

import io.flotilla.shardkv.store.row.KeyPrefixes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects the fingerprints for a {@link KeyFilter} while a table is written, because their number
 * is known only at the end. On the file loop.
 */
final class FilterBuilder {
  /**
   * A filter leaves out the deepest prefixes until it has at most this many for each key. So many
   * different ones mean that the shorter prefixes tell the keys apart already.
   */
  private static final int PREFIXES_PER_KEY_MAX = 2;

  private final Fingerprints keys = new Fingerprints();

  /** The {@link KeyPrefixes} of the data keys, by their number of separators less one. */
  private final List<Fingerprints> prefixes = new ArrayList<>();

  private int prefixCount;

  /** Starts with the last data key. */
  private byte[] last = {};

  private int lastBytes;

  private static final class Fingerprints {
    long[] all = new long[1 << 6];
    int size;

    void add(long fingerprint) {
      if (size == all.length) {
        all = Arrays.copyOf(all, size * 2);
      }
      all[size++] = fingerprint;
    }

    void addTo(KeyFilter filter, boolean arePrefixes) {
      for (int i = 0; i < size; i++) {
        filter.add(all[i], arePrefixes);
      }
    }
  }

  FilterBuilder(boolean takesPrefixes) {
    while (takesPrefixes && prefixes.size() < KeyPrefixes.DEPTH_MAX) {
      prefixes.add(new Fingerprints());
    }
  }

  /** Adds the first {@code length} bytes of the array, which it does not keep. */
  void add(byte[] tableKey, int length) {
    keys.add(KeyFilter.fingerprint(tableKey, length));
    if (prefixes.isEmpty() || !TableKey.isOfData(tableKey) || TableKey.isOfDirectory(tableKey)) {
      return;
    }
    int shared = Arrays.mismatch(last, 0, lastBytes, tableKey, 0, length);
    if (last.length < length) {
      last = new byte[2 * length];
    }
    System.arraycopy(tableKey, 0, last, 0, length);
    lastBytes = length;
    int end = TableKey.PREFIX_BYTES;
    for (int depth = 0; depth < prefixes.size(); depth++) {
      end = KeyPrefixes.next(tableKey, end, length);
      if (end == KeyPrefixes.NONE) {
        break;
      }
      // The key before has brought the prefixes that both have.
      if (end > shared) {
        prefixes.get(depth).add(KeyFilter.fingerprint(tableKey, end));
        prefixCount++;
      }
    }
    limitPrefixes(TableWriter.KEYS_MAX);
  }

  KeyFilter build(double falsePositives) {
    limitPrefixes(keys.size);
    KeyFilter filter = KeyFilter.sized(keys.size, falsePositives, prefixCount, prefixes.size());
    keys.addTo(filter, false);
    prefixes.forEach(each -> each.addTo(filter, true));
    return filter;
  }

  private void limitPrefixes(int keyCount) {
    while (prefixCount > PREFIXES_PER_KEY_MAX * keyCount) {
      prefixCount -= prefixes.remove(prefixes.size() - 1).size;
    }
  }
}
