package io.flotilla.client.transaction;

import io.flotilla.client.TransactionLimits;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Adds up the stored values that the appends of a transaction extend. Each is written again whole,
 * so they have the limits of written values. Not for applications.
 */
public final class ExtendedValues {
  private final TreeMap<Integer, Long> byShard = new TreeMap<>();
  private long bytes;

  /** Starts with the unsigned sum that other groups have counted. */
  public ExtendedValues(long elsewhere) {
    this.bytes = elsewhere < 0 ? Integer.MAX_VALUE : Math.min(elsewhere, Integer.MAX_VALUE);
  }

  /** Counts a key whose first write in a branch is an append. */
  public void add(int shard, int valueBytes) {
    byShard.merge(shard, (long) valueBytes, Long::sum);
    bytes += valueBytes;
  }

  public long bytes() {
    return bytes;
  }

  /** Names the limit that they exceed; empty if there is none. */
  public Optional<String> problem() {
    long inShard = byShard.values().stream().mapToLong(Long::longValue).max().orElse(0);
    if (inShard > TransactionLimits.SHARD_BYTES_MAX) {
      return problem(TransactionLimits.SHARD_BYTES_MAX + " bytes of values in one shard", inShard);
    }
    return bytes > TransactionLimits.TOTAL_BYTES_MAX
        ? problem(TransactionLimits.TOTAL_BYTES_MAX + " bytes of values", bytes)
        : Optional.empty();
  }

  private static Optional<String> problem(String limit, long found) {
    return Optional.of(
        "a transaction appends to at most " + limit + ", and this one to " + found + " or more");
  }
}
