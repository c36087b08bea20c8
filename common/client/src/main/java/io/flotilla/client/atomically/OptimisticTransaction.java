package io.flotilla.client.atomically;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.handoff.Futures;
import io.flotilla.v1.Compare;
import io.flotilla.v1.Write;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * One call of {@link KeyValueStore#atomically}. Its steps run one after the other, on any thread.
 */
public final class OptimisticTransaction<T> {
  /** Further runs take {@link KeyPriorities}, which costs rounds but ends the losing. */
  public static final int CONFLICTS_BEFORE_PRIORITIES = 2;

  /** Decides when the function runs. */
  public interface Schedule {
    /** Starts {@code run} now or later, with the number of its priorities or 0. False gives up. */
    boolean next(int conflicts, LongConsumer run);
  }

  /**
   * Where and when the function runs.
   *
   * @param client is equal for all variants of one client, and for no other store
   * @param loop the loop on which the function must not wait for a read
   * @param runs executes the function
   * @param deliveries completes its reads
   */
  public record Setting(
      Object client, Schedule schedule, EventLoop loop, Executor runs, Executor deliveries) {}

  private final KeyValueStore store;
  private final Function<RunKeys, ? extends CompletionStage<T>> function;
  private final Setting setting;
  private final CompletableFuture<T> result;

  /** Where the function of another client's transaction has started this one. */
  private final Optional<Throwable> foreignStart =
      CurrentRun.get()
          .map(run -> new Throwable("a transaction of another client was started here"));

  private volatile long shortestRunNanos = Long.MAX_VALUE;

  public OptimisticTransaction(
      KeyValueStore store,
      Function<RunKeys, ? extends CompletionStage<T>> function,
      Setting setting,
      CompletableFuture<T> result) {
    this.store = store;
    this.function = function;
    this.setting = setting;
    this.result = result;
  }

  public CompletableFuture<T> start() {
    next(0, new KeyPriorities.Used(List.of(), List.of()));
    return result;
  }

  /**
   * @param keys those of the previous run
   */
  private void next(int conflicts, KeyPriorities.Used keys) {
    if (!setting
        .schedule()
        .next(conflicts, priority -> takePriorities(conflicts, keys, priority))) {
      fail(
          new FlotillaException(
              Code.BUSY,
              "other writers changed the keys that the transaction read, in all "
                  + conflicts
                  + " runs"));
    }
  }

  private void takePriorities(int conflicts, KeyPriorities.Used keys, long id) {
    KeyPriorities priorities = new KeyPriorities(store, id);
    var unused =
        priorities
            .take(keys, shortestRunNanos, result::isDone)
            .thenRun(
                () ->
                    Futures.execute(setting.runs(), () -> new Run(conflicts, priorities).start()));
  }

  /** One run of the function, and its commit. */
  private final class Run {
    private final int conflicts;
    private final KeyPriorities priorities;
    private final long startNanos = setting.loop().nanoTime();
    private final StoredReads reads = new StoredReads(store);
    private final RunKeys keys = new RunKeys(reads, setting, Optional.empty());

    Run(int conflicts, KeyPriorities priorities) {
      this.conflicts = conflicts;
      this.priorities = priorities;
    }

    void start() {
      if (result.isDone()) {
        priorities.end();
        return;
      }
      keys.run(function, this::succeeded, this::failed);
    }

    private void succeeded(T value) {
      List<Write> writes = keys.writes();
      if (writes.isEmpty()) {
        validate(() -> result.complete(value));
      } else {
        foreignStart.ifPresent(CurrentRun::warnOfWrite);
        commit(writes, () -> result.complete(value), this::refused);
      }
    }

    private void failed(Throwable failure) {
      if (failure instanceof FlotillaException known
          && (known.isTransient() || known.code() == Code.INTERRUPTED)) {
        priorities.end();
        fail(failure);
      } else {
        // The function may have failed only because its reads were of different moments.
        validate(() -> fail(failure));
      }
    }

    /** Writes may be invalid only because the reads that they come from are out of date. */
    private void refused(Throwable failure) {
      if (Futures.causeOf(failure) instanceof FlotillaException known
          && (known.code() == Code.INVALID_ARGUMENT || known.code() == Code.LEASE_EXPIRED)
          && !reads.compares().isEmpty()) {
        commit(List.of(), () -> fail(failure), other -> fail(failure));
      } else {
        fail(failure);
      }
    }

    private void validate(Runnable done) {
      List<Compare> compares = reads.compares();
      // One get is atomic by itself. A page is not, because it may miss a transaction that holds
      // locks.
      if (compares.size() <= 1 && compares.stream().noneMatch(Compare::hasRange)) {
        priorities.end();
        done.run();
      } else {
        commit(List.of(), done, OptimisticTransaction.this::fail);
      }
    }

    private void commit(List<Write> writes, Runnable done, Consumer<Throwable> failed) {
      if (result.isDone()) {
        priorities.end();
        return;
      }
      CompletableFuture<TransactionResult> commit =
          send(priorities.pass(Transaction.when(reads.compares()).then(writes)));
      Futures.onCancel(result, () -> commit.cancel(false));
      var unused =
          commit.whenComplete(
              (outcome, failure) -> {
                priorities.end();
                if (failure != null) {
                  failed.accept(failure);
                } else if (outcome.succeeded()) {
                  done.run();
                } else {
                  shortestRunNanos =
                      Math.min(shortestRunNanos, setting.loop().nanoTime() - startNanos);
                  next(conflicts + 1, reads.usedWith(keys.writes()));
                }
              });
    }
  }

  private CompletableFuture<TransactionResult> send(Transaction commit) {
    try {
      return store.transact(commit);
    } catch (Throwable ofAWrapper) {
      return CompletableFuture.failedFuture(ofAWrapper);
    }
  }

  private void fail(Throwable failure) {
    result.completeExceptionally(Futures.causeOf(failure));
  }
}
