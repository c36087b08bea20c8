package io.flotilla.client.reserve;

import io.flotilla.base.shard.Epochs;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import java.time.Instant;

/**
 * Chooses where the versions of a restored or promoted cluster start. Versions serve as fencing
 * tokens, so they must be above all that the old cluster can have issued. Pure.
 *
 * <p>The floor grows by about 2^47 with each generation of clusters, so some forty generations stay
 * below 2^53, which readers of JSON can represent.
 */
public final class VersionFloor {
  /** More than one shard can change, so that a later restore is above an earlier one. */
  private static final long VERSIONS_PER_MILLI = 512;

  private static final long ORIGIN_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  private VersionFloor() {}

  /**
   * The floor for a cluster that continues from a cut.
   *
   * @param highestVersion the highest counter of any shard of the old cluster at its last cut
   * @param highestEpoch the highest epoch in its map at that time
   * @param nowMillis the wall time
   */
  public static long above(long highestVersion, long highestEpoch, long nowMillis) {
    long epoch = Math.max(Epochs.covering(highestVersion), highestEpoch);
    // After its last cut, a shard of the old cluster may still move and be recovered by force.
    return (epoch + Epochs.MARGIN) * Epochs.CHANGES + atBirth(nowMillis);
  }

  /**
   * The floor for a cluster that knows of no predecessor. It is above the versions of any earlier
   * cluster that was never restored, promoted or recovered by force.
   */
  public static long atBirth(long nowMillis) {
    return Math.max(0, nowMillis - ORIGIN_MILLIS) * VERSIONS_PER_MILLI;
  }

  /** The highest epoch of any shard. */
  public static long highestEpoch(ShardMap map) {
    return map.shards().stream().mapToLong(ShardEntry::epoch).max().orElse(0);
  }
}
