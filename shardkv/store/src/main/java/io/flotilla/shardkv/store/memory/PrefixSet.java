package io.flotilla.shardkv.store.memory;

import io.flotilla.shardkv.store.row.KeyPrefixes;
import java.util.Arrays;

/**
 * The hashes of the {@link KeyPrefixes} of some keys, with linear probing and no removal. Owned
 * like {@link Overlay}.
 */
final class PrefixSet {
  private static final long SPREAD = 0x9E3779B97F4A7C15L;

  /** A power of two of them, of which at least half are free. A free slot is 0. */
  private int[] slots = new int[1];

  private int size;

  /** The hash of a prefix with this length; never 0. */
  static int hash(byte[] key, int length) {
    long hash = length;
    for (int i = 0; i < length; i++) {
      hash = (hash + key[i]) * SPREAD;
    }
    return (int) (hash >>> Integer.SIZE) | Integer.MIN_VALUE;
  }

  void addPrefixesOf(byte[] key) {
    int end = KeyPrefixes.next(key, 0);
    for (int depth = 0; depth < KeyPrefixes.DEPTH_MAX && end != KeyPrefixes.NONE; depth++) {
      add(hash(key, end));
      end = KeyPrefixes.next(key, end);
    }
  }

  boolean contains(int hash) {
    return slots[slotOf(hash)] != 0;
  }

  long bytes() {
    return (slots.length - 1L) * Integer.BYTES;
  }

  private void add(int hash) {
    if (contains(hash)) {
      return;
    }
    if (++size > slots.length / 2) {
      int[] fewer = slots;
      slots = new int[2 * fewer.length];
      Arrays.stream(fewer).filter(each -> each != 0).forEach(each -> slots[slotOf(each)] = each);
    }
    slots[slotOf(hash)] = hash;
  }

  private int slotOf(int hash) {
    int at = hash & (slots.length - 1);
    while (slots[at] != 0 && slots[at] != hash) {
      at = (at + 1) & (slots.length - 1);
    }
    return at;
  }
}
