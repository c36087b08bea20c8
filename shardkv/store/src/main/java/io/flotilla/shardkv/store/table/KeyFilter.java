package io.flotilla.shardkv.store.table;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.flotilla.shardkv.store.row.KeyPrefixes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A Bloom filter over a table's keys, and over the {@link KeyPrefixes} of its data keys. It takes
 * fingerprints, so that a lookup in several tables hashes the key once. Immutable once it is built.
 *
 * <p>Its bytes are those of Guava's {@code BloomFilter} of longs. That class allocates a hasher for
 * each key and sets each bit atomically, which takes a seventh of a checkpoint. A filter with
 * prefixes has one more byte, which earlier releases ignore.
 */
public final class KeyFilter {
  /** Costs ten bits per key. */
  static final double PLAIN_FALSE_POSITIVES = 0.01;

  /**
   * Costs 13 bits per key. Each put of a new key asks every layer, and each error reads a block.
   */
  static final double FALSE_POSITIVES = 0.002;

  /** Costs ten bits per prefix, for 0.8 % of errors. Each error costs a scan one block. */
  private static final int PREFIX_PROBES = 7;

  /** Guava's number for double hashing with both halves of MurmurHash3. */
  private static final byte STRATEGY = 1;

  private static final int HEAD_BYTES = 2 + Integer.BYTES;
  private static final HashFunction FINGERPRINT = Hashing.farmHashFingerprint64();

  private final int probes;
  private final long[] words;

  /** How many prefixes of each key it holds at most. */
  private final int depth;

  /** 2^64 divided by the number of bits. */
  private final long inverse;

  private KeyFilter(int probes, long[] words, int depth) {
    this.probes = probes;
    this.words = words;
    this.depth = depth;
    this.inverse = Long.divideUnsigned(-1, (long) words.length * Long.SIZE);
  }

  /** An empty filter. The prefixes get bits of their own, so that keys see no more errors. */
  static KeyFilter sized(int keys, double falsePositives, int prefixes, int depth) {
    int probes = (int) Math.round(-Math.log(falsePositives) / Math.log(2));
    long bits =
        (long) (-Math.max(1, keys) * Math.log(falsePositives) / (Math.log(2) * Math.log(2)))
            + (long) (prefixes * PREFIX_PROBES / Math.log(2));
    return new KeyFilter(probes, new long[(int) ((bits + Long.SIZE - 1) / Long.SIZE)], depth);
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
    boolean hasPrefixes = in.remaining() % Long.BYTES == 1;
    return Optional.of(new KeyFilter(probes, words, hasPrefixes ? bytes[bytes.length - 1] : 0));
  }

  byte[] encode() {
    int wordsEnd = HEAD_BYTES + words.length * Long.BYTES;
    ByteBuffer out = ByteBuffer.allocate(depth > 0 ? wordsEnd + 1 : wordsEnd);
    out.put(STRATEGY).put((byte) probes).putInt(words.length).asLongBuffer().put(words);
    return (depth > 0 ? out.put(wordsEnd, (byte) depth) : out).array();
  }

  /** Whether the table may have the key. */
  boolean mayContain(long fingerprint) {
    return probe(fingerprint, probes, false);
  }

  /** Whether the table may have a data key that starts with {@code tableKey}. */
  boolean mayHavePrefix(byte[] tableKey) {
    int end = KeyPrefixes.end(tableKey, TableKey.PREFIX_BYTES, depth);
    return end == TableKey.PREFIX_BYTES || probe(fingerprint(tableKey, end), PREFIX_PROBES, false);
  }

  void add(long fingerprint, boolean isPrefix) {
    probe(fingerprint, isPrefix ? PREFIX_PROBES : probes, true);
  }

  /** Sets the bits of a key, or tests them. The hash is the 128-bit MurmurHash3 of eight bytes. */
  private boolean probe(long fingerprint, int count, boolean isAdded) {
    long block =
        (Long.rotateLeft(fingerprint * 0x87c37b91114253d5L, 31) * 0x4cf5ad432745937fL) ^ Long.BYTES;
    long second = avalanche(block + 2 * Long.BYTES);
    long hash = avalanche(block + Long.BYTES) + second;
    long stride = hash + second;
    for (int i = 0; i < count; i++) {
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
