package io.flotilla.base.shard;

/**
 * Ties versions to epochs. A shard that loses its rows starts again above all versions of earlier
 * epochs, so the epoch of each new ownership must be above the shard's versions. Pure.
 */
public final class Epochs {
  /** An upper bound on the changes in one epoch: three years at 10,000 per second. */
  public static final long CHANGES = 1L << 40;

  /** The highest floor of versions, which leaves room for any number of later changes. */
  public static final long FLOOR_MAX = 1L << 61;

  /** The epochs by which a restored or promoted cluster starts ahead of its source. */
  public static final long MARGIN = 128;

  /** The era of the versions that a forced recovery skips. Those of leaders are positive. */
  public static final int RECOVERY_ERA = -1;

  private Epochs() {}

  /** An epoch whose versions end above {@code version} and the changes of one more epoch. */
  public static long covering(long version) {
    return version / CHANGES + 2;
  }
}
