package io.flotilla.shardkv.store.table;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A Bloom filter over a table's keys. It takes fingerprints, so that a lookup in several tables
 * hashes the key once. Immutable once it is built.
 *
 * <p>Its bytes are those of Guava's {@code BloomFilter} of longs. That class allocates a hasher for
 * each key and sets each bit atomically, which takes a seventh of a checkpoint. A stored filter may
 * have one more byte, which means nothing.
 */
public final class KeyFilter {

  /**
   * Costs 13 bits per key. Each put of a new key asks every layer, and each error reads a block.
   */
  static final double FALSE_POSITIVES = 0.002;

  /** Guava's number for double hashing with both halves of MurmurHash3. */
  private static final byte STRATEGY = 1;

  private static final int HEAD_BYTES = 2 + Integer.BYTES;
  private static final HashFunction FINGERPRINT = Hashing.farmHashFingerprint64();

  private final int probes;
  private final long[] words;

  /** 2^64 divided by the number of bits. */
  private final long inverse;

  private KeyFilter(int probes, long[] words) {
    this.probes = probes;
    this.words = words;

    this.inverse = Long.divideUnsigned(-1, (long) words.length * Long.SIZE);
  }

  static KeyFilter sized(int keys) {
    int probes = (int) Math.round(-Math.log(FALSE_POSITIVES) / Math.log(2));
    long bits =
        (long) (-Math.max(1, keys) * Math.log(FALSE_POSITIVES) / (Math.log(2) * Math.log(2)));
    return new KeyFilter(probes, new long[(int) ((bits + Long.SIZE - 1) / Long.SIZE)]);
  }

  public static long fingerprint(byte[] tableKey) {
    return fingerprint(tableKey, tableKey.length);
  }

  static long fingerprint(byte[] tableKey, int length) {
    return FINGERPRINT.hashBytes(tableKey, 0, length).asLong();
  }

  /** Empty if the bytes are malformed. */
  static Optional<KeyFilter> decode(byte[] bytes) {
    if (bytes.length < HEAD_BYTES) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    byte strategy = in.get();
    int probes = in.get();
    int count = in.getInt();
    if (strategy != STRATEGY || probes < 1 || count < 1 || count != in.remaining() / Long.BYTES) {
      return Optional.empty();
    }
    long[] words = new long[count];
    in.asLongBuffer().get(words);
    return Optional.of(new KeyFilter(probes, words));
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + words.length * Long.BYTES);
    out.put(STRATEGY).put((byte) probes).putInt(words.length).asLongBuffer().put(words);
    return out.array();
  }

  /** Whether the table may have the key. */
  boolean mayContain(long fingerprint) {
    return probe(fingerprint, false);
  }

  void add(long fingerprint) {
    probe(fingerprint, true);
  }

  /** Sets the bits of a key, or tests them. The hash is the 128-bit MurmurHash3 of eight bytes. */
  private boolean probe(long fingerprint, boolean isAdded) {
    long block =
        (Long.rotateLeft(fingerprint * 0x87c37b91114253d5L, 31) * 0x4cf5ad432745937fL) ^ Long.BYTES;
    long second = avalanche(block + 2 * Long.BYTES);
    long hash = avalanche(block + Long.BYTES) + second;
    long stride = hash + second;
    for (int i = 0; i < probes; i++) {
      long bit = bitOf((hash + i * stride) & Long.MAX_VALUE);
      int word = (int) (bit >>> 6);
      if (isAdded) {
        words[word] |= 1L << bit;
      } else if ((words[word] & (1L << bit)) == 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * The remainder of a number by the number of bits, by Barrett's reduction. A division for each
   * probe would take a quarter of a merge's time.
   */
  private long bitOf(long number) {
    long bits = (long) words.length * Long.SIZE;
    // The quotient is right or one too low. A branch on that would often be mispredicted.
    long rest = number - Math.multiplyHigh(number, inverse) * bits - bits;
    return rest + ((rest >> 63) & bits);
  }

  private static long avalanche(long word) {
    long x = (word ^ (word >>> 33)) * 0xff51afd7ed558ccdL;
    x = (x ^ (x >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return x ^ (x >>> 33);
  }
}
