package io.flotilla.raft.host;

import io.flotilla.base.check.Check;

/**
 * Makes a node measure its free space, and report when it is above its quota.
 *
 * @param directory the name of the data directory in messages
 * @param marginBytes space for the writes that arrive until all leaders know of the quota, and for
 *     the entries that delete data
 */
public record DiskQuota(String directory, long marginBytes) {
  /** Several tenths of a second of writes at full speed. */
  public static final long MARGIN_BYTES = 32L << 20;

  public DiskQuota {
    Check.that(marginBytes > 0, "margin of %d bytes", marginBytes);
  }
}
