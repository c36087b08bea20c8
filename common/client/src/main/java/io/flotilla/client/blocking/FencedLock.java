package io.flotilla.client.blocking;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.FunctionRunner;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.coordination.HeldLock;
import io.flotilla.client.handoff.TaskStack;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The lock of {@link BlockingStore#lock} as a {@link Lock}: a thread owns it, and may take it
 * again. All objects of one client with the same name are the same lock. Thread-safe.
 *
 * <p>A task that the JDK runs on top of the owner, while that waits for a future or completes one,
 * counts as another thread. Its {@link #lock} throws {@link IllegalStateException}, because it
 * could never succeed.
 *
 * <p>Unlike a lock in memory, it can be lost, so guard your writes with {@link #held}. After a
 * loss, {@link #unlock} throws, and the thread's next attempt to take the lock fails. That attempt
 * also ends all holds of the thread, which can then compete for the lock anew.
 *
 * <p>A method that takes the lock throws a {@link FlotillaException} if it cannot reach the
 * cluster.
 */
public final class FencedLock implements Lock {
  private static final ThreadLocal<List<Hold>> HOLDS = ThreadLocal.withInitial(ArrayList::new);

  private final BlockingStore<?, ?> locks;
  private final String name;
  private final KeyValueStore client;

  /** With the prefix of the store. */
  private final String fullName;

  /** A lock that a thread has taken, and how often. */
  private static final class Hold {
    final FencedLock taken;
    final HeldLock lock;
    final TaskStack tasks = TaskStack.current();
    long count = 1;

    Hold(FencedLock taken, HeldLock lock) {
      this.taken = taken;
      this.lock = lock;
    }
  }

  FencedLock(BlockingStore<?, ?> locks, String name, KeyValueStore client, String fullName) {
    this.locks = locks;
    this.name = name;
    this.client = client;
    this.fullName = fullName;
  }

  /**
   * What this thread has won, for {@link Tx#fence} and {@link HeldLock#token}. It may be lost by
   * now. Other threads may use it. Release it with {@link #unlock}, and do not close it.
   *
   * @throws IllegalMonitorStateException if this thread has not taken the lock
   */
  public HeldLock held() {
    return ownHold().lock;
  }

  /**
   * Waits for the lock. An interrupt stays set, and only costs the thread its place in the queue.
   *
   * @throws FlotillaException LEASE_EXPIRED if this thread has held the lock and lost it
   */
  @Override
  public void lock() {
    requireKept(despiteInterrupts(() -> take(() -> Optional.of(locks.lock(name)))));
  }

  /** Like {@link #lock}, but an interrupt ends the wait. */
  @Override
  public void lockInterruptibly() throws InterruptedException {
    requireKept(untilInterrupted(() -> take(() -> Optional.of(locks.lock(name)))));
  }

  /** False if another thread has the lock, or if this one has held the lock and lost it. */
  @Override
  public boolean tryLock() {
    return despiteInterrupts(() -> take(() -> locks.tryLock(name, Duration.ZERO)));
  }

  /** Like {@link #tryLock()}, but it waits for other threads as {@link BlockingStore#tryLock}. */
  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    Duration wait = Duration.ofNanos(unit.toNanos(time));
    return untilInterrupted(() -> take(() -> locks.tryLock(name, wait)));
  }

  /**
   * Ends one hold of this thread. The last one releases the lock.
   *
   * @throws IllegalMonitorStateException if this thread has not taken the lock, or has lost it, so
   *     that others may have worked at the same time
   */
  @Override
  public void unlock() {
    Hold hold = ownHold();
    boolean isLost = !hold.lock.isHeld();
    if (--hold.count == 0) {
      HOLDS.get().remove(hold);
      try {
        hold.lock.close();
      } catch (FlotillaException unseenLoss) {
        isLost = true;
      }
    }
    if (isLost) {
      throw new IllegalMonitorStateException(lossText());
    }
  }

  /** Not supported. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a distributed lock has no conditions; use a watch");
  }

  @Override
  public String toString() {
    return "lock " + fullName;
  }

  private boolean take(Supplier<Optional<HeldLock>> contend) {
    Optional<Hold> own = findHold();
    if (own.isEmpty()) {
      Optional<HeldLock> won = contend.get();
      won.ifPresent(lock -> HOLDS.get().add(new Hold(this, lock)));
      return won.isPresent();
    } else if (own.get().lock.isHeld()) {
      own.get().count++;
      return true;
    }
    // Spring's leader learns of a loss only by this answer, and tries again without an unlock. The
    // lock is not closed, because the thread still needs the margin to stop its work.
    HOLDS.get().remove(own.get());
    return false;
  }

  private Optional<Hold> findHold() {
    return HOLDS.get().stream()
        .filter(hold -> hold.taken.fullName.equals(fullName))
        .filter(hold -> FunctionRunner.isSameClient(hold.taken.client, client))
        .filter(hold -> !TaskStack.current().covers(hold.tasks))
        .findFirst();
  }

  private Hold ownHold() {
    return findHold()
        .orElseThrow(() ->
            new IllegalMonitorStateException(
                "this thread has not taken the " + this + ", or has lost it"));
  }

  private void requireKept(boolean isTaken) {
    if (!isTaken) {
      throw new FlotillaException(Code.LEASE_EXPIRED, lossText());
    }
  }

  private String lossText() {
    return "the " + this + " was lost while this thread held it";
  }

  private static boolean untilInterrupted(BooleanSupplier take) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    try {
      return take.getAsBoolean();
    } catch (FlotillaException failure) {
      if (failure.code() == Code.INTERRUPTED && Thread.interrupted()) {
        throw new InterruptedException();
      }
      throw failure;
    }
  }

  private static boolean despiteInterrupts(BooleanSupplier take) {
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          return untilInterrupted(take);
        } catch (InterruptedException interrupt) {
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
