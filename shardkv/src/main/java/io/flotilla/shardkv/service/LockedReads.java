package io.flotilla.shardkv.service;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.rules.txn.Lock;
import io.flotilla.shardkv.rules.txn.LockIndex;
import io.flotilla.shardkv.service.message.Refusals;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Holds reads until the write locks that they met are gone, because such a write may already be
 * acknowledged. A later lock belongs to a transaction that is decided after the read began, so a
 * read waits only once. Owned by the loop.
 */
public final class LockedReads {
  private static final int WAITING_MAX = 16_384;
  private static final long REVIEW_NANOS = 50_000_000;

  /** Why a wait has ended. */
  public enum Ending {
    /** The locks are gone. */
    FREED,
    /** The replica no longer leads. */
    DEPOSED,
    /** The deadline has passed. */
    LATE,
    /** Too many reads wait. */
    BUSY
  }

  private record Waiter(
      OpenGroup group, ArrayDeque<Lock.Id> locks, long deadlineNanos, Consumer<Ending> then) {}

  private final EventLoop loop;
  private final Meter meter;

  /** Each read is filed under the shard of its first remaining lock. */
  private final TreeMap<Integer, List<Waiter>> byShard = new TreeMap<>();

  private Runnable onWait = () -> {};
  private int waiting;
  private boolean isReviewing;

  LockedReads(EventLoop loop, Meter meter) {
    this.loop = loop;
    this.meter = meter;
  }

  /** Sets the only listener that runs when a read begins to wait. */
  public void onWait(Runnable listener) {
    onWait = listener;
  }

  /** Whether reads wait for a lock in {@code shard}. */
  public boolean waitIn(int shard) {
    return byShard.containsKey(shard);
  }

  /** Calls {@code then} once; at once if there are no locks. */
  public void await(OpenGroup group, List<Lock> locks, long deadlineNanos, Consumer<Ending> then) {
    if (locks.isEmpty()) {
      then.accept(Ending.FREED);
    } else if (waiting >= WAITING_MAX) {
      then.accept(Ending.BUSY);
    } else {
      waiting++;
      onWait.run();
      meter.count("flotilla_txn_lock_waits_total", 1);
      check(
          new Waiter(
              group, new ArrayDeque<>(locks.stream().map(Lock::id).toList()), deadlineNanos, then));
    }
  }

  /** Runs {@code read} when the locks are gone, or refuses the call. */
  void await(OpenGroup group, List<Lock> locks, PendingOperation operation, Runnable read) {
    await(
        group,
        locks,
        operation.deadlineNanos(),
        ending -> {
          switch (ending) {
            case FREED -> read.run();
            case DEPOSED -> operation.complete(Refusals.notLeader(0));
            case LATE -> operation.complete(Refusals.outOfTime());
            case BUSY -> operation.complete(Refusals.busy());
          }
        });
  }

  /** The locks of a shard have changed. */
  void changed(int shard) {
    List<Waiter> waiters = byShard.remove(shard);
    if (waiters != null) {
      loop.execute(() -> waiters.forEach(this::check));
    }
  }

  private void check(Waiter waiter) {
    LockIndex index = waiter.group().machine().transactions().index();
    while (!waiter.locks().isEmpty() && index.get(waiter.locks().element()).isEmpty()) {
      waiter.locks().remove();
    }
    if (!waiter.group().machine().isOpen() || !waiter.group().isLedHere()) {
      end(waiter, Ending.DEPOSED);
    } else if (waiter.locks().isEmpty()) {
      end(waiter, Ending.FREED);

    } else if (waiter.deadlineNanos() <= loop.nanoTime()) {
      end(waiter, Ending.LATE);
    } else {
      byShard
          .computeIfAbsent(waiter.locks().element().shard(), any -> new ArrayList<>())
          .add(waiter);
      if (!isReviewing) {
        isReviewing = true;
        loop.schedule(REVIEW_NANOS, this::review);
      }
    }
  }

  private void end(Waiter waiter, Ending ending) {
    waiting--;
    waiter.then().accept(ending);
  }

  private void review() {
    isReviewing = false;
    List.copyOf(byShard.keySet()).forEach(this::changed);
  }
}
