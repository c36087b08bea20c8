package io.flotilla.shardctrler.placement;

import io.flotilla.shardctrler.planner.ClusterLoad;
import io.flotilla.shardctrler.planner.Sizes;

/**
 * A node's settings for automatic placement.
 *
 * @param isAuto false pauses placement in the whole cluster
 * @param replaceAfterNanos how long a node may be silent before it is replaced
 * @param host the machine of this node; empty for the host of its peer address
 * @param groupBytes groups are added when they hold more than this on average
 * @param sampleNanos the time between two samples of the load; only simulations change it
 * @param busyLoad a node with less needs no relief; only simulations change it
 */
public record PlacementConfig(
    boolean isAuto,
    long replaceAfterNanos,
    String host,
    long groupBytes,
    long sampleNanos,
    long busyLoad) {
  private static final long SAMPLE_NANOS = 10_000_000_000L;

  /** About 100 gets a second. */
  private static final long BUSY_LOAD = ClusterLoad.CORE / 1_000;

  /** On, with replacement after 30 minutes. */
  public static final PlacementConfig DEFAULT = new PlacementConfig(true, 1_800_000_000_000L, "");

  /** Settings that follow load as a server does. */
  public PlacementConfig(boolean isAuto, long replaceAfterNanos, String host, long groupBytes) {
    this(isAuto, replaceAfterNanos, host, groupBytes, SAMPLE_NANOS, BUSY_LOAD);
  }

  /** Settings with the default size of groups. */
  public PlacementConfig(boolean isAuto, long replaceAfterNanos, String host) {
    this(isAuto, replaceAfterNanos, host, Sizes.GROUP_BYTES);
  }
}
