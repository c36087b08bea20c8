package io.flotilla.client.handoff;

import io.flotilla.base.runtime.Parking;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the number and total size of pending calls. Thread-safe.
 *
 * <p>Checked before a call is queued. If only the loop checked, a caller that never waits could
 * fill the heap faster than the loop can refuse calls.
 */
public final class PendingLimit {
  private static final long ONE_CALL = 1L << Integer.SIZE;

  /**
   * Bulk calls fill the client only this far, so that each key is answered well within its
   * deadline.
   */
  private static final int BULK_CALLS_MAX = 1_024;

  private static final long BULK_BYTES_MAX = 16 << 20;

  private final int callsMax;
  private final long bytesMax;

  /** Calls in the upper half and bytes in the lower, so that both change in one step. */
  private final AtomicLong used = new AtomicLong();

  /** A thread that waits until fewer than {@code calls} calls are pending. */
  private record Waiter(int calls, long ticket, int size, Semaphore admitted) {}

  /** Each window has its own line, so that a small one does not hold up a large one. */
  private final ConcurrentSkipListSet<Waiter> waiters =
      new ConcurrentSkipListSet<>(
          Comparator.comparingInt(Waiter::calls).thenComparingLong(Waiter::ticket));

  private final AtomicLong tickets = new AtomicLong();
  private volatile boolean isLifted;

  public PendingLimit(int callsMax, long bytesMax) {
    this.callsMax = callsMax;
    this.bytesMax = bytesMax;
  }

  /** Reserves capacity for one call. Returns false, reserving nothing, if it does not fit. */
  public boolean tryAcquire(int size) {
    return tryAcquire(size, callsMax, bytesMax);
  }

  private boolean tryAcquire(int size, int calls, long bytes) {
    for (long now = used.get(); fits(now, size, calls, bytes); now = used.get()) {
      if (used.compareAndSet(now, now + ONE_CALL + size)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Reserves capacity as soon as fewer than {@code window} calls are pending, and the earlier
   * threads with that window have theirs. The wait ends because each pending call has a deadline.
   *
   * @throws InterruptedException if it had to wait; nothing is reserved then
   */
  public void acquire(int size, int window) throws InterruptedException {
    int calls = Math.min(window, callsMax);
    if (waiters.isEmpty() && tryAcquireInWindow(size, calls)) {
      return;
    }
    Waiter waiter = new Waiter(calls, tickets.incrementAndGet(), size, new Semaphore(0));
    waiters.add(waiter);
    // The last release may have come before this waiter was added.
    admitWaiters();
    try {
      if (!waiter.admitted().tryAcquire()) {
        Parking.managed(() -> {
          waiter.admitted().acquire();
          return true;
        });
      }
    } catch (InterruptedException interrupt) {
      if (waiters.remove(waiter)) {
        admitWaiters();
      } else {
        release(size);
      }
      throw interrupt;
    }
  }

  private boolean tryAcquireInWindow(int size, int calls) {
    if (isLifted) {
      force(size);
      return true;
    }
    return tryAcquire(size, calls, Math.max(size, BULK_BYTES_MAX));
  }

  /** Lets all present and later waiters in. */
  public void lift() {
    isLifted = true;
    admitWaiters();
  }

  /** Reserves capacity above the limit, for a part of a call that was admitted. */
  public void force(int size) {
    used.addAndGet(ONE_CALL + size);
  }

  /** Whether a bulk call may start one more part. Half of the limit stays free for other calls. */
  public boolean hasRoomForBulk() {
    return fits(used.get(), 0, Math.min(BULK_CALLS_MAX, callsMax / 2), BULK_BYTES_MAX);
  }

  /** Releases the capacity of a completed call. */
  public void release(int size) {
    used.addAndGet(-ONE_CALL - size);
    admitWaiters();
  }

  /** Reserves capacity for the first waiters of each window, and wakes only those. */
  private void admitWaiters() {
    for (Optional<Waiter> next = firstAbove(0); next.isPresent(); ) {
      Waiter first = next.get();
      next = firstAbove(tryAdmit(first) ? 0 : first.calls());
    }
  }

  /** Returns false if there is no room for the waiter. */
  private boolean tryAdmit(Waiter waiter) {
    if (!tryAcquireInWindow(waiter.size(), waiter.calls())) {
      return false;
    }
    if (waiters.remove(waiter)) {
      waiter.admitted().release();
    } else {
      // Another thread has admitted it, or it was interrupted.
      used.addAndGet(-ONE_CALL - waiter.size());
    }
    return true;
  }

  /** The first waiter of the smallest window above {@code calls}. */
  private Optional<Waiter> firstAbove(int calls) {
    return waiters.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(
            waiters.higher(new Waiter(calls, Long.MAX_VALUE, 0, new Semaphore(0))));
  }

  private static boolean fits(long now, int size, int calls, long bytes) {
    return now / ONE_CALL < calls && now % ONE_CALL + size <= bytes;
  }
}
