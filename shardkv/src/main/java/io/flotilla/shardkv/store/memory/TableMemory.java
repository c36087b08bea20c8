package io.flotilla.shardkv.store.memory;

import io.flotilla.raft.StateMachine.Room;
import java.util.ArrayList;
import java.util.List;

/**
 * The memory budget for the tables of all stores on a node. Dirty rows, which no checkpoint holds
 * yet, must stay. Clean rows are cached until their memory is needed. When dirty rows fill half of
 * the budget, each store above its share writes a checkpoint; at least one always is. Owned by the
 * loop.
 */
public final class TableMemory {
  /**
   * A store with less than budget / SHARES / holders is not worth a checkpoint. All such stores
   * together leave enough memory for a growing one, even if they stay idle.
   */
  private static final int SHARES = 8;

  private final long bytesMax;
  private final List<Holder> holders = new ArrayList<>();
  private final PagePool pages = new PagePool();
  private long held;
  private long spare;

  /** A store that uses this memory. */
  public interface Holder {
    /** Drops its cached rows; does not call back. */
    void dropSpare();
  }

  /** {@code bytesMax} is a soft limit: sizes are estimates, and applying the log may exceed it. */
  public TableMemory(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  public void add(Holder holder) {
    holders.add(holder);
  }

  /** Unregisters a holder. Its bytes are released through {@link #changed}. */
  public void remove(Holder holder) {
    holders.remove(holder);
  }

  /** Accounts for a change in a holder's dirty (held) and cached (spare) bytes. */
  void changed(long heldMore, long spareMore) {
    held += heldMore;
    spare += spareMore;
    if (spare > 0 && held + spare > bytesMax / 2) {
      holders.forEach(Holder::dropSpare);
      spare = 0;
    }
  }

  /** A zeroed page; see {@link PagePool} for the sizes that are reused. */
  byte[] takePage(int size) {
    return pages.take(size);
  }

  /** Returns an unused page for reuse. */
  void freePage(byte[] page) {
    if (held + spare + pages.bytes() < bytesMax) {
      pages.free(page);
    }
  }

  /** Whether a store should write a checkpoint that could free {@code bytes}. */
  public boolean isCheckpointDue(long bytes) {
    return held >= bytesMax / 2 && bytes >= bytesMax / SHARES / holders.size();
  }

  /** The last quarter is reserved for commands already in the logs; new ones must wait. */
  public Room room() {
    if (held >= bytesMax) {
      return Room.NONE;
    }
    return held >= bytesMax / 4 * 3 ? Room.LITTLE : Room.ENOUGH;
  }
}
