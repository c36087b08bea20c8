package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.CallerLoop;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Internals;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FunctionRunner;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Lease;
import io.flotilla.client.Nesting;
import io.flotilla.client.Range;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.View;
import io.flotilla.client.atomically.RangeStore;
import io.flotilla.client.atomically.StrayCall;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.coordination.Coordination;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.request.ReadRanges;
import io.flotilla.client.transaction.TransactionParts;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.v1.FailedCondition;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.RangesRequest;
import io.flotilla.v1.RangesResponse;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import io.flotilla.v1.TransactRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A {@link KeyValueStore} in memory, with the results and limits of a cluster. A call is complete
 * when it returns, and time passes only in {@link #advance}. Thread-safe.
 *
 * <p>The function of {@link #atomically} and the stages of a watch run as a client's continuations
 * do: their calls complete after they have returned, and waiting for one throws.
 *
 * <p>{@link #loseNextAnswer}, {@link #loseNextWrite} and {@link #disconnect} cause the failures of
 * a real client, and {@link #newClient} stands for a second process.
 */
public final class FakeFlotilla implements KeyValueStore {
  static {
    Internals.exportTo(FakeFlotilla.class);
  }

  private static final Duration DEADLINE_MAX = Duration.ofHours(1);

  private static final Duration DEADLINE_DEFAULT = Duration.ofSeconds(10);

  /** Its monitor guards all state. All clients share all but the last four fields. */
  private final FakeRows rows;

  private final List<FakeConnection> connections;
  private final FakeExpiry expiry;
  private final FakeTransactions transactions;
  private final FakePriority priority;
  private final EventLoop loop;
  private final FakeLoop timers;
  private final FakeConnection connection;
  private final Duration deadline;
  private final Optional<Executor> executor;
  private final boolean hasConsistentReads;

  /** An empty store whose clock starts at the current time. */
  public FakeFlotilla() {
    this(Instant.now());
  }

  /** An empty store whose clients have this setting. */
  public FakeFlotilla(Nesting nesting) {
    this(Instant.now(), nesting);
  }

  /** An empty store whose clock starts at {@code start}, in 1970 or later. */
  public FakeFlotilla(Instant start) {
    this(start, Nesting.JOIN);
  }

  /** An empty store with both choices. */
  public FakeFlotilla(Instant start, Nesting nesting) {
    if (start.isBefore(Instant.EPOCH)) {
      throw new IllegalArgumentException("the clock cannot start before 1970: " + start);
    }
    this.rows = new FakeRows();
    this.expiry = new FakeExpiry(rows, start);
    rows.findDeadlinesBy(expiry::dueMillis);
    this.priority = new FakePriority(rows, expiry::millisToLive);
    this.transactions = new FakeTransactions(rows, expiry);
    this.loop = new CallerLoop();
    this.timers = new FakeLoop(loop, this::now);
    this.connection = new FakeConnection(rows, timers, nesting);
    this.connections = new CopyOnWriteArrayList<>(List.of(connection));
    this.deadline = DEADLINE_DEFAULT;
    this.executor = Optional.empty();
    this.hasConsistentReads = true;
  }

  private FakeFlotilla(
      FakeFlotilla store,
      FakeConnection connection,
      Duration deadline,
      Optional<Executor> executor,
      boolean hasConsistentReads) {
    this.rows = store.rows;
    this.connections = store.connections;
    this.expiry = store.expiry;
    this.priority = store.priority;
    this.transactions = store.transactions;
    this.loop = store.loop;
    this.timers = store.timers;
    this.connection = connection;
    this.deadline = deadline;
    this.executor = executor;
    this.hasConsistentReads = hasConsistentReads;
  }

  /**
   * The same store, but it runs the functions of {@link #atomically} on {@code executor}, where
   * they may wait for their reads. It stands for a client's method of the same name.
   */
  public FakeFlotilla withExecutor(Executor executor) {
    return new FakeFlotilla(this, connection, deadline, Optional.of(executor), hasConsistentReads);
  }

  /**
   * Another client with the same keys and the same time, as a second process would have. It has its
   * own locks, watches and faults, and closing one client leaves the others open.
   */
  public FakeFlotilla newClient() {
    FakeConnection own = new FakeConnection(rows, timers, connection.nesting);
    connections.add(own);
    return new FakeFlotilla(this, own, DEADLINE_DEFAULT, Optional.empty(), hasConsistentReads);
  }

  /**
   * Lets the next write of this client take effect, and then fail with {@code UNKNOWN_OUTCOME}.
   * Each call of this method or of {@link #loseNextWrite} affects one more write. A transaction is
   * one write, and the renewal of a lease is none.
   */
  public void loseNextAnswer() {
    connection.lose(FakeConnection.Loss.ANSWER);
  }

  /**
   * Like {@link #loseNextAnswer}, but the write has no effect. The caller sees the same failure.
   */
  public void loseNextWrite() {
    connection.lose(FakeConnection.Loss.REQUEST);
  }

  /**
   * Makes the store unavailable to this client until {@link #reconnect}. Its calls fail at once
   * with {@code UNAVAILABLE}, its watches and feeds wait, and its leases are not renewed.
   */
  public void disconnect() {
    connection.setConnected(false);
  }

  /** Ends a {@link #disconnect}. The watches and feeds get the changes that they have missed. */
  public void reconnect() {
    connection.setConnected(true);
    serveWatches();
  }

  /** The store's time. {@code fake::now} is an {@link java.time.InstantSource}. */
  public Instant now() {
    synchronized (rows) {
      return expiry.now();
    }
  }

  /**
   * Lets time pass, and removes the keys and leases that become due. The leases and locks of {@link
   * #coordination} are renewed meanwhile.
   */
  public void advance(Duration time) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("time cannot go back: " + time);
    }
    timers.advance(time, this::pass);
  }

  private void pass(Duration time) {
    synchronized (rows) {
      expiry.advance(time);
    }
    serveWatches();
  }

  /** Drops the history, so that watches and feeds that are behind fail with {@code TOO_OLD}. */
  public void forgetChanges() {
    synchronized (rows) {
      rows.forgetChanges();
    }
  }

  /**
   * Drops the previous values of the changes so far, which watches and feeds that are behind then
   * get as not kept. Until then, the fake keeps those of all keys.
   */
  public void forgetPreviousValues() {
    synchronized (rows) {
      rows.forgetPreviousValues();
    }
  }

  @Override
  public <T> CompletableFuture<T> call(
      ByteString key, Supplier<Operation.Builder> request, Function<Outcome, T> result) {
    Operation.Builder operation;
    try {
      operation = request.get();
    } catch (FlotillaException invalid) {
      return CompletableFuture.failedFuture(invalid);
    }
    Supplier<Outcome> execute =
        () ->
            priority
                .before(key, operation, deadline)
                .orElseGet(() -> new FakeOperations(rows, expiry).execute(key, operation.build()));
    // A renewal runs in the background, so it would take a loss that is meant for the test's write.
    boolean isWrite = !operation.hasGet() && !operation.getLease().hasKeepAlive();
    return run(
        () -> StrayCall.note(operation),
        isWrite ? () -> connection.write(execute) : execute,
        result);
  }

  @Override
  public CompletableFuture<ScanResponse> scan(ScanRequest request) {
    Runnable check =
        () -> {
          new Range(request).check();
          StrayCall.READ.note();
        };
    return run(check, () -> new FakeScans(rows, expiry).page(request), page -> page);
  }

  @Override
  public CompletableFuture<TransactionResult> transact(Transaction transaction) {
    List<RangesRequest> reads = ReadRanges.readsOf(transaction.request());
    TransactRequest request =
        reads.isEmpty() ? transaction.request() : ReadRanges.withoutReads(transaction.request());
    Supplier<TransactionResult> execute =
        () -> {
          priority.beforeCommit(request, deadline);
          Optional<FailedCondition> changed =
              reads.isEmpty()
                  ? Optional.empty()
                  : ReadRanges.failureOf(
                      reads.stream().map(read -> FakeRanges.check(rows, read)).toList());
          return changed.isEmpty()
              ? transactions.execute(request)
              : new TransactionResult(false, List.of(), changed, List.of());
        };
    boolean isWrite = request.getThenCount() + request.getOtherwiseCount() > 0;
    Runnable check =
        () -> {
          StrayCall.note(request);
          Refusals.requireNo(TransactionLimits.problemOf(request));
          Refusals.requireNo(
              new TransactionParts(request, FakeTransactions.SHARDS).problem(request.hasOp()));
        };
    return run(check, isWrite ? () -> connection.write(execute) : execute, outcome -> outcome);
  }

  @Override
  public CompletableFuture<View> view() {
    return run(() -> {}, () -> new FakeView(this, rows, expiry), view -> view);
  }

  @Override
  public CompletableFuture<Watch> watch(WatchSpec spec) {
    return run(
        () -> Refusals.requireNo(spec.problem()),
        () -> {
          FakeWatch watch = new FakeWatch(rows, spec, loop, connection::isConnected);
          connection.watches.add(watch);
          return watch;
        },
        watch -> watch);
  }

  @Override
  public CompletableFuture<Feed> feed(FeedSpec spec) {
    return run(
        () -> Refusals.requireNo(spec.problem()),
        () -> {
          FakeFeed feed =
              new FakeFeed(rows, spec, this::now, loop, timers, connection::isConnected);
          connection.feeds.add(feed);
          return feed;
        },
        feed -> feed);
  }

  @Override
  public BlockingStore<String, String> blocking() {
    return BlockingStore.over(
        new FakeFlotilla(this, connection, deadline, Optional.empty(), hasConsistentReads),
        loop::inLoop);
  }

  @Override
  public Coordination coordination() {
    return new Coordination(this, connection.coordination);
  }

  @Override
  public KeyValueStore withDeadline(Duration deadline) {
    Refusals.require(
        deadline.compareTo(Duration.ZERO) > 0 && deadline.compareTo(DEADLINE_MAX) <= 0,
        "the timeout must be above 0 and at most 1 h");
    return new FakeFlotilla(this, connection, deadline, executor, hasConsistentReads);
  }

  @Override
  public FakeFlotilla withConsistentReads(boolean isOn) {
    return new FakeFlotilla(this, connection, deadline, executor, isOn);
  }

  @Override
  public void close() {
    connection.close();
    connections.remove(connection);
    if (connection.isConnected()) {
      // The closed connection takes no more calls.
      FakeFlotilla last =
          new FakeFlotilla(
              this,
              new FakeConnection(rows, timers, connection.nesting),
              deadline,
              executor,
              hasConsistentReads);
      for (Lease lease : connection.coordination.leases()) {
        var _ = last.revoke(lease);
      }
    }
  }

  /** The deadline passes by either clock, because a test may wait or advance. */
  @Override
  public FunctionRunner runner() {
    Instant end = now().plus(deadline);
    long startNanos = loop.nanoTime();
    return FunctionRunner.immediate(
        connection,
        FakeFlotilla.class::isInstance,
        connection.nesting,
        hasConsistentReads,
        loop,
        executor,
        () -> !now().isBefore(end) || loop.nanoTime() - startNanos >= deadline.toNanos(),
        () -> ThreadLocalRandom.current().nextLong(),
        new Ranges());
  }

  private final class Ranges implements RangeStore {
    @Override
    public CompletableFuture<RangesResponse> ask(RangesRequest request) {
      return run(
          () -> {},
          () -> request.hasPriority() ? priority.step(request) : FakeRanges.check(rows, request),
          answer -> answer);
    }

    @Override
    public CompletableFuture<ScanResponse> scan(ScanRequest request) {
      return run(() -> {}, () -> new FakeScans(rows, expiry).page(request), page -> page);
    }
  }

  /** A client checks the arguments before it looks whether it is closed. */
  <S, T> CompletableFuture<T> run(Runnable check, Supplier<S> call, Function<S, T> result) {
    CompletableFuture<T> future = loop.newFuture();
    Runnable complete;
    try {
      check.run();
      T value = result.apply(connection.send(call));
      complete = () -> future.complete(value);
    } catch (RuntimeException failure) {
      complete = () -> future.completeExceptionally(failure);
    }
    loop.execute(complete);
    serveWatches();
    return future;
  }

  private void serveWatches() {
    connections.forEach(FakeConnection::serve);
  }
}
