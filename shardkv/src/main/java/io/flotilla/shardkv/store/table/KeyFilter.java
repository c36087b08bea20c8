package io.flotilla.shardkv.store.table;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * A Bloom filter over a table's keys. It takes fingerprints, so that a lookup in several tables
 * hashes the key once. Immutable.
 */
public final class KeyFilter {
  /** Costs ten bits per key. */
  private static final double FALSE_POSITIVES = 0.01;

  private static final HashFunction FINGERPRINT = Hashing.farmHashFingerprint64();

  private final BloomFilter<Long> filter;

  private KeyFilter(BloomFilter<Long> filter) {
    this.filter = filter;
  }

  public static long fingerprint(byte[] tableKey) {
    return FINGERPRINT.hashBytes(tableKey).asLong();
  }

  /** Decodes a filter. Any exception means that the bytes are malformed. */
  static KeyFilter decode(byte[] bytes) throws IOException {
    return new KeyFilter(
        BloomFilter.readFrom(new ByteArrayInputStream(bytes), Funnels.longFunnel()));
  }

  byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      filter.writeTo(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException("a buffer in memory failed", e);
    }
    return bytes.toByteArray();
  }

  /** Whether the table may have the key. */
  boolean mayContain(long fingerprint) {
    return filter.mightContain(fingerprint);
  }

  /**
   * Collects fingerprints while a table is written, because the key count is known only at the end.
   */
  static final class Builder {
    private long[] fingerprints = new long[1 << 10];
    private int size;

    void add(byte[] tableKey) {
      if (size == fingerprints.length) {
        fingerprints = Arrays.copyOf(fingerprints, size * 2);
      }
      fingerprints[size++] = fingerprint(tableKey);
    }

    KeyFilter build() {
      BloomFilter<Long> filter =
          BloomFilter.create(Funnels.longFunnel(), Math.max(1, size), FALSE_POSITIVES);
      Longs.asList(fingerprints).subList(0, size).forEach(filter::put);
      return new KeyFilter(filter);
    }
  }
}
