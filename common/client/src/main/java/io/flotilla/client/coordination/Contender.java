package io.flotilla.client.coordination;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.PutOptions;
import io.flotilla.client.request.Utf8;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.v1.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One caller's way through a {@link LockQueue}. A waiter watches only the key before its own, so a
 * release wakes one waiter. The holder watches its own key, to learn if somebody removes it. A
 * waiter that loses its lease lines up again. Owned by the loop.
 */
final class Contender {
  /** Even a caller without patience waits this long for the queue, which outlasts an election. */
  private static final long FIRST_LOOK_NANOS = 3_000_000_000L;

  /** A caller whose patience is over waits this long for its key to go. */
  private static final long LEAVE_NANOS = 500_000_000;

  private final KeyValueStore store;
  private final Tasks tasks;
  private final LockQueue queue;
  private final ByteString owner;
  private final Duration ttl;
  private final CompletableFuture<Optional<HeldLock>> result;

  /** How long it may wait; empty for as long as it takes. */
  private final Optional<Duration> patience;

  private Optional<Place> current = Optional.empty();
  private boolean hasSeenQueue;
  private boolean isPatienceOver;

  Contender(
      KeyValueStore store,
      Tasks tasks,
      LockQueue queue,
      String owner,
      Duration ttl,
      Optional<Duration> patience) {
    this.store = store;
    this.tasks = tasks;
    this.queue = queue;
    this.owner = Utf8.encode(owner);
    this.ttl = ttl;
    this.patience = patience;
    this.result = tasks.loop.newFuture();
  }

  /** The result is empty if the patience ran out. Cancelling it leaves the queue. Any thread. */
  CompletableFuture<Optional<HeldLock>> start() {
    tasks.track(result, result::completeExceptionally);
    tasks.then(result, lock -> {}, failure -> current.ifPresent(place -> place.lease.leave()));
    tasks.loop.execute(
        () -> {
          patience.ifPresent(this::keepTime);
          enter();
        });
    return result;
  }

  private void enter() {
    if (!result.isDone()) {
      tasks.then(
          KeptLease.grant(store, tasks, queue.prefix(), ttl),
          lease -> new Place(lease).take(),
          this::retry);
    }
  }

  /** A cluster that was never reached fails the call. Later outages are waited out. */
  private void retry(FlotillaException failure) {
    if (current.isPresent() && Tasks.passes(failure)) {
      tasks.loop.schedule(Tasks.RETRY_NANOS, this::enter);
    } else {
      result.completeExceptionally(failure);
    }
  }

  private void keepTime(Duration wait) {
    isPatienceOver = wait.isZero();
    if (!isPatienceOver) {
      unlessDoneIn(
          wait.toNanos(),
          () -> {
            isPatienceOver = true;
            if (hasSeenQueue) {
              giveUp();
            }
          });
    }
    if (tasks.isConnected()) {
      limitFirstLook(wait);
    }
  }

  /** An empty result would say that others have the lock, which only the queue can show. */
  private void limitFirstLook(Duration wait) {
    unlessDoneIn(
        Math.max(wait.toNanos(), FIRST_LOOK_NANOS),
        () -> {
          if (!hasSeenQueue) {
            result.completeExceptionally(
                new FlotillaException(
                    Code.UNAVAILABLE,
                    "the queue of the lock " + queue.name() + " could not be read in time"));
          }
        });
  }

  /** Answers after the key is gone, so that it is not in the way of the caller's next try. */
  private void giveUp() {
    Runnable answer = () -> result.complete(Optional.empty());
    Optional<Place> waiting = current.filter(place -> place.lease.isAlive());
    if (waiting.isEmpty()) {
      answer.run();
    } else if (!waiting.get().isHolder) {
      unlessDoneIn(LEAVE_NANOS, answer);
      tasks.then(waiting.get().lease.release(), done -> answer.run(), failure -> answer.run());
    }
  }

  private void unlessDoneIn(long nanos, Runnable step) {
    Timeout timer = tasks.loop.schedule(nanos, step);
    var unused = result.whenComplete((lock, failure) -> timer.cancel());
  }

  /** A key in the queue. Its steps stop when its lease has ended. */
  private final class Place {
    private final KeptLease lease;
    private final ByteString key;
    private Optional<Watch> watch = Optional.empty();
    private long version;
    private boolean isHolder;

    Place(KeptLease lease) {
      this.lease = lease;
      this.key = queue.key(lease.lease());
    }

    void take() {
      if (result.isDone()) {
        lease.leave();
        return;
      }
      if (current.isEmpty()) {
        // A client that was still connecting has no such limit yet.
        patience.ifPresent(Contender.this::limitFirstLook);
      }
      tasks.loop.keep(lease.ended, this::resume);
      current = Optional.of(this);
      closeWatchAtEnd();
      tasks.then(lease.lost(), this::lost, never -> {});
      tasks.then(
          store.put(key, owner, PutOptions.lease(lease.lease())),
          put -> {
            version = put.version();
            look();
          },
          lease::lose);
    }

    private void closeWatchAtEnd() {
      tasks.then(lease.ended, ended -> watch.ifPresent(Watch::close), never -> {});
    }

    /** The client has restarted, which has failed the call unless it had won the lock. */
    private void resume() {
      watch.ifPresent(Watch::close);
      closeWatchAtEnd();
      tasks.then(
          result,
          lock -> lock.filter(any -> isHolder).ifPresentOrElse(any -> look(), lease::leave),
          failure -> lease.leave());
    }

    private void lost(FlotillaException cause) {
      if (!isHolder) {
        // Nobody works under this key, so it need not stay in the way for the lease's margin.
        lease.leave();
        retry(cause);
      }
    }

    private void look() {
      if (lease.isAlive()) {
        whileAlive(queue.read(store), this::seen);
      }
    }

    private void seen(List<KeyValue> rows) {
      int place = rows.stream().map(KeyValue::getVersion).toList().indexOf(version);
      hasSeenQueue = true;
      if (place != 0 && isPatienceOver && !isHolder) {
        giveUp();
        return;
      }
      if (place < 0) {
        lease.lose(
            new FlotillaException(
                Code.LEASE_EXPIRED, "the key of the lock was removed or changed"));
        return;
      }
      // SAFETY first-in-queue-holds: the key before this one may only have been another waiter's
      if (place == 0) {
        hold();
      }
      awaitChange(rows.get(Math.max(0, place - 1)));
    }

    private void hold() {
      if (!isHolder) {
        isHolder = true;
        if (!result.complete(Optional.of(new HeldLock(queue.name(), key, version, lease)))) {
          lease.leave();
        }
      }
    }

    private void awaitChange(KeyValue row) {
      tasks.then(
          store.watch(WatchSpec.key(row.getKey()).afterVersion(row.getVersion())),
          opened -> {
            watch = Optional.of(opened);
            if (lease.isAlive()) {
              CompletableFuture<?> change = opened.next();
              var unused = change.whenComplete((changes, failure) -> opened.close());
              whileAlive(change, changes -> look());
            } else {
              opened.close();
            }
          },
          this::failed);
    }

    private <T> void whileAlive(CompletableFuture<T> call, Consumer<T> next) {
      tasks.then(
          call,
          answer -> {
            if (lease.isAlive()) {
              next.accept(answer);
            }
          },
          this::failed);
    }

    private void failed(FlotillaException failure) {
      if (Tasks.passes(failure)) {
        tasks.loop.schedule(Tasks.RETRY_NANOS, this::look);
      } else {
        lease.lose(failure);
      }
    }
  }
}
