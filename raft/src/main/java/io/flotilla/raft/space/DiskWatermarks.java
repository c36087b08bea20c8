package io.flotilla.raft.space;

import io.flotilla.raft.DiskState;
import java.util.LongSummaryStatistics;

/**
 * Decides how full a disk is. The quota leaves the space that a node needs to free space. Pure.
 *
 * @param floorBytes the log cannot grow with less free space than this
 * @param marginBytes see {@code DiskQuota.marginBytes}
 */
public record DiskWatermarks(long floorBytes, long marginBytes) {
  /** A node's own merges fill its disk for less time than this, because they fail and clean up. */
  static final long GIVE_UP_NANOS = 10_000_000_000L;

  /** With the default margin, this is the largest table. */
  private static final int WORK_MARGINS = 4;

  private static final int WORK_SHARE = 8;

  /**
   * What a node knows of its space.
   *
   * @param logBytes log that no checkpoint covers; checkpoints write it again before they free it
   * @param workBytes see {@link #workBytes}
   * @param isLogWaiting whether the log waits for space
   */
  public record Usage(long freeBytes, long logBytes, long workBytes, boolean isLogWaiting) {}

  /**
   * The space for files that replace others. A snapshot needs the size of its replica. A node with
   * few large replicas keeps less, which is still enough to rewrite them table by table.
   */
  public long workBytes(LongSummaryStatistics replicas) {
    long limit = Math.max(WORK_MARGINS * marginBytes, replicas.getSum() / WORK_SHARE);
    return replicas.getCount() == 0 ? 0 : Math.min(replicas.getMax(), limit);
  }

  /** The distance to the quota; negative above it. */
  public long headroom(Usage usage) {
    return usage.freeBytes() - neededBytes(usage);
  }

  public long neededBytes(Usage usage) {
    return floorBytes + marginBytes + usage.logBytes() + usage.workBytes();
  }

  /** How much log may wait for a checkpoint. It shrinks near the quota, to leave space for data. */
  public long logAllowance(Usage usage) {
    return Math.max(marginBytes / 4, (headroom(usage) + usage.logBytes()) / 4);
  }

  /** The state that follows {@code state}, which has lasted for {@code nanos}. */
  public DiskState next(DiskState state, long nanos, Usage usage) {
    boolean isFull = usage.isLogWaiting() || usage.freeBytes() < floorBytes;
    // Writes resume only well below the quota, or each checkpoint would start and stop them.
    if (!isFull && headroom(usage) >= (state == DiskState.ROOM ? 0 : marginBytes / 4)) {
      return DiskState.ROOM;
    }
    return switch (state) {
      case ROOM -> isFull ? DiskState.GIVEN_UP : DiskState.ABOVE_QUOTA;
      case ABOVE_QUOTA -> isFull ? DiskState.FULL : DiskState.ABOVE_QUOTA;
      case FULL -> {
        if (!isFull) {
          yield DiskState.ABOVE_QUOTA;
        }
        yield nanos < GIVE_UP_NANOS ? DiskState.FULL : DiskState.GIVEN_UP;
      }
      case GIVEN_UP -> DiskState.GIVEN_UP;
    };
  }
}
