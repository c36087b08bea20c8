package io.flotilla.shardkv.store.resources;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import java.util.function.LongSupplier;

/**
 * Shares a disk's free space among the checkpoints and merges of a node. Each needs room for a
 * second copy of the layers that it rewrites, and together they must leave some to the log. On the
 * file loop.
 */
public final class MergeSpace {
  private final Disk disk;
  private long promised;
  private LongSupplier spare = () -> Long.MAX_VALUE;

  MergeSpace(Disk disk) {
    this.disk = disk;
  }

  /** What a new writer may take: three quarters of the free space, less what others will take. */
  public long room() throws DiskException {
    return disk.freeSpace() / 4 * 3 - promised;
  }

  /** Whether so many bytes would lack room even if the other writers gave back all of theirs. */
  public boolean lacksEvenAlone(long bytes) {
    try {
      return bytes > (disk.freeSpace() / 4 + promised / 4) * 3;
    } catch (DiskException unknown) {
      return false;
    }
  }

  /** Accounts for a writer that starts, or with a negative amount for one that has ended. */
  public void promise(long bytes) {
    promised += bytes;
  }

  /** Sets who knows the {@link #spareBytes}. On the groups' loop. */
  public void spareBytesFrom(LongSupplier source) {
    spare = source;
  }

  /** What optional files may take without making the node refuse writes. On the groups' loop. */
  public long spareBytes() {
    return spare.getAsLong();
  }
}
