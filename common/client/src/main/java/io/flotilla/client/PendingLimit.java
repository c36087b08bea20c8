package io.flotilla.client;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the number and total size of pending calls. Thread-safe.
 *
 * <p>Checked before a call is queued. If only the loop checked, a caller that never waits could
 * fill the heap faster than the loop can refuse calls.
 */
final class PendingLimit {
  private final int callsMax;
  private final long bytesMax;
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  PendingLimit(int callsMax, long bytesMax) {
    this.callsMax = callsMax;
    this.bytesMax = bytesMax;
  }

  /** Reserves capacity for one call. Returns false, reserving nothing, if it does not fit. */
  boolean tryAcquire(int size) {
    int callsNow = calls.incrementAndGet();
    long bytesNow = bytes.addAndGet(size);
    boolean fits = callsNow <= callsMax && bytesNow <= bytesMax;
    if (!fits) {
      release(size);
    }
    return fits;
  }

  /** Releases the capacity of a completed call. */
  void release(int size) {
    bytes.addAndGet(-size);
    calls.decrementAndGet();
  }
}
