package io.flotilla.shardkv.store.resources;

import io.flotilla.base.runtime.EventLoop;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the large rows that the read loop has read and the stores' loop has not yet taken. A get
 * has a few bytes and its row up to 1 MiB, so a bound on the number of gets does not bound their
 * memory. On the read loop.
 */
public final class ReadBacklog {
  private static final long BYTES_MAX = 32L << 20;

  /** Smaller rows are not worth a task of their own. */
  private static final int LARGE_BYTES = 4 << 10;

  private final EventLoop loop;
  private final AtomicLong bytes = new AtomicLong();

  ReadBacklog(EventLoop loop) {
    this.loop = loop;
  }

  public boolean isFull() {
    return bytes.get() >= BYTES_MAX;
  }

  /** Counts a value that was just read, if it is large. Returns the bytes to {@link #release}. */
  public int add(int valueBytes) {
    if (valueBytes < LARGE_BYTES) {
      return 0;
    }
    bytes.addAndGet(valueBytes);
    return valueBytes;
  }

  /** Stops counting values once the stores' loop has run the tasks that are ahead of them. */
  public void release(long counted) {
    if (counted > 0) {
      loop.execute(() -> bytes.addAndGet(-counted));
    }
  }
}
