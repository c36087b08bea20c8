package io.flotilla.shardctrler.placement;

import io.flotilla.shardctrler.planner.Sizes;

/**
 * A node's settings for automatic placement.
 *
 * @param isAuto false pauses placement in the whole cluster
 * @param replaceAfterNanos how long a node may be silent before it is replaced
 * @param host the machine of this node; empty for the host of its peer address
 * @param groupBytes groups are added when they hold more than this on average
 */
public record PlacementConfig(
    boolean isAuto, long replaceAfterNanos, String host, long groupBytes) {
  /** On, with replacement after 30 minutes. */
  public static final PlacementConfig DEFAULT = new PlacementConfig(true, 1_800_000_000_000L, "");

  /** Settings with the default size of groups. */
  public PlacementConfig(boolean isAuto, long replaceAfterNanos, String host) {
    this(isAuto, replaceAfterNanos, host, Sizes.GROUP_BYTES);
  }
}
