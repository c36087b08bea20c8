package io.flotilla.client.watch;

import io.flotilla.client.Internal;
import java.util.TreeMap;

/**
 * The memory that watches or polls may hold, shared among users. A user may hold seven times what
 * stays free. So one user gets at most seven eighths, and a user who holds little finds room. Owned
 * by the loop.
 */
@Internal
public final class WatchMemory {
  private static final int HELD_PER_FREE_MAX = 7;

  private final TreeMap<Integer, Long> heldByUser = new TreeMap<>();
  private long freeBytes;

  public WatchMemory(long bytesMax) {
    this.freeBytes = bytesMax;
  }

  /**
   * Takes memory; false if there is no room for it.
   *
   * @param user the user's number; 0 for a caller that is no user, which may take all
   */
  public boolean reserve(int user, long bytes) {
    long left = freeBytes - bytes;
    long held = heldByUser.getOrDefault(user, 0L) + bytes;
    if (left < 0 || (user != 0 && held / HELD_PER_FREE_MAX > left)) {
      return false;
    }
    freeBytes = left;
    heldByUser.put(user, held);
    return true;
  }

  /** Gives back what {@link #reserve} has taken. */
  public void release(int user, long bytes) {
    freeBytes += bytes;
    if (heldByUser.merge(user, -bytes, Long::sum) == 0) {
      heldByUser.remove(user);
    }
  }
}
