package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A {@link KeyValueStore} in memory, with the results and limits of a cluster. It has no threads: a
 * call is complete when it returns, and time passes only in {@link #advance}. Thread-safe.
 */
public final class FakeFlotilla implements KeyValueStore {
  private static final Duration DEADLINE_MAX = Duration.ofHours(1);

  /** Its monitor guards all state. */
  private final FakeRows rows = new FakeRows();

  private final List<FakeWatch> watches = new CopyOnWriteArrayList<>();
  private final FakeExpiry expiry;
  private boolean isClosed;

  /** An empty store whose clock starts at the current time. */
  public FakeFlotilla() {
    this(Instant.now());
  }

  /** An empty store whose clock starts at {@code start}, in 1970 or later. */
  public FakeFlotilla(Instant start) {
    if (start.isBefore(Instant.EPOCH)) {
      throw new IllegalArgumentException("the clock cannot start before 1970: " + start);
    }
    this.expiry = new FakeExpiry(rows, start);
  }

  /** The store's time. {@code fake::now} is an {@link java.time.InstantSource}. */
  public Instant now() {
    synchronized (rows) {
      return expiry.now();
    }
  }

  /** Lets time pass, and removes the keys and leases that become due. */
  public void advance(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("time cannot go back: " + time);
    }
    synchronized (rows) {
      expiry.advance(time);
    }
    serveWatches();
  }

  /** Drops the history, so that watches that are behind fail with {@code TOO_OLD}. */
  public void forgetChanges() {
    synchronized (rows) {
      rows.forgetChanges();
    }
  }

  @Override
  public <T> CompletableFuture<T> call(
      ByteString key, Supplier<Operation.Builder> request, Function<Outcome, T> result) {
    return run(() -> result.apply(new FakeOperations(rows, expiry).execute(request.get().build())));
  }

  @Override
  public CompletableFuture<ScanResponse> scan(ScanRequest request) {
    return run(() -> new FakeScans(rows, expiry).page(request));
  }

  @Override
  public CompletableFuture<TransactionResult> transact(Transaction transaction) {
    return run(() -> new FakeTransactions(rows, expiry).execute(transaction.request()));
  }

  @Override
  public CompletableFuture<Watch> watch(WatchSpec spec) {
    return run(
        () -> {
          FakeWatch watch = new FakeWatch(rows, spec);
          watches.add(watch);
          return watch;
        });
  }

  @Override
  public KeyValueStore withDeadline(Duration deadline) {
    Refusals.require(
        deadline.compareTo(Duration.ZERO) > 0 && deadline.compareTo(DEADLINE_MAX) <= 0,
        "the deadline must be above 0 and at most 1 h");
    return this;
  }

  @Override
  public void close() {
    synchronized (rows) {
      isClosed = true;
    }
    watches.forEach(FakeWatch::close);
  }

  private <T> CompletableFuture<T> run(Supplier<T> call) {
    try {
      synchronized (rows) {
        if (isClosed) {
          throw new FlotillaException(FlotillaException.Code.UNAVAILABLE, "the store is closed");
        }
        return CompletableFuture.completedFuture(call.get());
      }
    } catch (FlotillaException refused) {
      return CompletableFuture.failedFuture(refused);
    } finally {
      serveWatches();
    }
  }

  private void serveWatches() {
    watches.removeIf(FakeWatch::hasEnded);
    watches.forEach(FakeWatch::serve);
  }
}
