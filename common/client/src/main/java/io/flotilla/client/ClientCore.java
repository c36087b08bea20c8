package io.flotilla.client;

import io.flotilla.base.shard.KeyLimits;
import io.flotilla.client.atomically.ConflictBackoff;
import io.flotilla.client.atomically.OptimisticTransaction;
import io.flotilla.client.call.Calls;
import io.flotilla.client.call.PendingCall;
import io.flotilla.client.coordination.Tasks;
import io.flotilla.client.cut.Cuts;
import io.flotilla.client.handoff.CallTrace;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.handoff.Inbox;
import io.flotilla.client.handoff.PendingLimit;
import io.flotilla.client.request.Bulk;
import io.flotilla.client.request.RangeDelete;
import io.flotilla.client.request.Requests;
import io.flotilla.client.routing.Endpoints;
import io.flotilla.client.routing.ShardRouter;
import io.flotilla.client.scan.Count;
import io.flotilla.client.scan.LiveOwners;
import io.flotilla.client.scan.RangeCall;
import io.flotilla.client.scan.Scan;
import io.flotilla.client.scan.ScanRows;
import io.flotilla.client.session.Sessions;
import io.flotilla.client.transaction.TransactionRun;
import io.flotilla.client.view.Views;
import io.flotilla.client.watch.Watchers;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.TransactRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The parts of one client, which all its variants share. Any thread may start a call or close. */
final class ClientCore {
  private static final long PENDING_BYTES_MAX = 256L << 20;

  final ClientSeams seams;
  private final PendingLimit pending;
  private final Calls calls;
  private final MapWatch watch;
  private final Sessions sessions;
  private final ShardRouter router;
  final AdminClient admin;
  final ReplicaClient replicas;
  final Watchers watchers;
  final Cuts cuts;
  final Views views;
  final Tasks coordination;
  private final ConflictBackoff conflicts;

  private final RangeCall.Context ranges;
  private final Flushes flushes;
  private final Runnable onClosed;
  private final Inbox<PendingCall> inbox;
  private final Inbox<TransactionRun> transactionInbox;
  private final Map<TransactionRun, Boolean> transactions = new LinkedHashMap<>();
  private final Inbox<RangeCall> scanInbox;
  private final Map<RangeCall, Boolean> scans = new LinkedHashMap<>();

  ClientCore(ClientSeams seams, ClientConfig config, Runnable onClosed) {
    this.seams = seams;
    this.onClosed = onClosed;
    long deadlineNanos = config.deadline().toNanos();
    this.pending = new PendingLimit(config.maxPending(), PENDING_BYTES_MAX);
    Endpoints endpoints = new Endpoints(config.endpoints(), seams.random());
    this.router = new ShardRouter();
    this.watch = new MapWatch(seams, endpoints);
    Endpoints issuers = new Endpoints(config.endpoints(), seams.random());
    this.sessions = new Sessions(seams, issuers);
    this.calls = new Calls(seams, router, sessions, watch, config.endpoints());
    this.admin =
        new AdminClient(seams, new Endpoints(config.endpoints(), seams.random()), deadlineNanos);
    this.replicas = new ReplicaClient(seams, deadlineNanos);
    this.coordination = new Tasks(seams.loop());
    this.conflicts = new ConflictBackoff(seams);
    this.inbox = new Inbox<>(seams.loop(), calls::submit, PendingCall::refuse);
    endpoints.onDenied(this::deny);
    issuers.onDenied(this::deny);
    this.watchers = new Watchers(seams, config.endpoints(), watch);
    this.cuts = new Cuts(seams, config.endpoints(), watch);
    this.views = new Views(seams, config.endpoints(), cuts);
    this.transactionInbox = new Inbox<>(seams.loop(), this::begin, TransactionRun::refuse);
    this.scanInbox =
        new Inbox<>(
            seams.loop(),
            this::start,
            call -> {
              pending.release(0);
              call.refuse();
            });
    this.flushes =
        new Flushes(
            seams.loop(),
            () -> Stream.concat(inbox.waiting().stream(), calls.pending().stream()).toList());
    this.ranges = new RangeCall.Context(seams, new LiveOwners(router, watch, calls), this::over);
    watch.onClusterChanged(this::forgetCluster);
    watch.onMap(
        map -> {
          admin.learn(map);
          calls.take(map);
          watchers.mapChanged(map);
          cuts.mapChanged(map);
        });
    seams.loop().execute(watch::start);
  }

  /** The cluster's id, known once a call has been answered. On the loop. */
  String cluster() {
    return watch.cluster();
  }

  /** Known once a call has been answered. On the loop. */
  int shardCount() {
    return router.map().orElseThrow().shardCount();
  }

  <T> CompletableFuture<T> scan(
      CallOptions options, ScanRequest request, Function<ScanRows, T> result) {
    CompletableFuture<T> page = seams.loop().newFuture();
    return read(
        options,
        request,
        page,
        deadline ->
            new Scan(ranges, deadline, request, page, rows -> page.complete(result.apply(rows))));
  }

  CompletableFuture<ScanPage> page(CallOptions options, ScanRequest request) {
    CompletableFuture<ScanPage> page = seams.loop().newFuture();
    Consumer<ScanRows> answer =
        rows -> page.complete(ScanPage.of(rows.response(cluster(), shardCount())));
    return read(
        options,
        request,
        page,
        deadline -> new Scan(ranges, deadline, request, page, answer).withoutToken());
  }

  CompletableFuture<Long> count(CallOptions options, ScanRequest range) {
    ScanRequest request =
        range.toBuilder().setLimit(KeyLimits.SCAN_ROWS_MAX).clearLimitBytes().build();
    CompletableFuture<Long> count = seams.loop().newFuture();
    return read(options, request, count, deadline -> new Count(ranges, deadline, request, count));
  }

  private <T> CompletableFuture<T> read(
      CallOptions options,
      ScanRequest request,
      CompletableFuture<T> result,
      LongFunction<RangeCall> withDeadline) {
    try {
      Requests.checkScan(request);
      enter(options, 0);
      RangeCall call = withDeadline.apply(seams.loop().nanoTime() + options.deadlineNanos());
      call.traceIn(options.trace());
      scanInbox.add(call);
      Futures.onCancel(result, () -> seams.loop().execute(call::cancel));
    } catch (FlotillaException refused) {
      result.completeExceptionally(refused);
    }
    return options.deliver(result);
  }

  CompletableFuture<TransactionResult> transact(CallOptions options, TransactRequest request) {
    CompletableFuture<TransactionResult> result = seams.loop().newFuture();
    int bytes = request.getSerializedSize();
    try {
      Optional<String> problem = TransactionLimits.problemOf(request);
      if (problem.isPresent()) {
        throw new FlotillaException(FlotillaException.Code.INVALID_ARGUMENT, problem.get());
      }
      enter(options, bytes);
    } catch (FlotillaException refused) {
      result.completeExceptionally(refused);
      return track(options, result);
    }
    TransactionRun run =
        new TransactionRun(
            new TransactionRun.Context(seams, router, watch, sessions, calls),
            request,
            seams.loop().nanoTime() + options.deadlineNanos(),
            result,
            over -> {
              transactions.remove(over);
              pending.release(bytes);
            });
    run.traceIn(options.trace());
    transactionInbox.add(run);
    Futures.onCancel(result, () -> seams.loop().execute(run::end));
    return track(options, result);
  }

  /**
   * Counts as one pending call until it ends, so that limits and windows apply before it starts.
   */
  <T> CompletableFuture<T> atomically(
      CallOptions options,
      Function<TransactionScope, ? extends CompletionStage<T>> function,
      KeyValueStore parts) {
    CompletableFuture<T> result = seams.loop().newFuture();
    try {
      enter(options, 0);
    } catch (FlotillaException busy) {
      result.completeExceptionally(busy);
      return track(options, result);
    }
    var unused =
        new OptimisticTransaction<>(
                parts, TransactionScope.around(function), setting(options), result)
            .start();
    // The caller's continuations must find the room already free.
    return track(
        options,
        Futures.map(
            result,
            value -> value,
            complete -> {
              pending.release(0);
              complete.run();
            }));
  }

  /**
   * Runs the functions of a wrapper. Their calls come back through it, and count as pending calls
   * themselves.
   */
  private FunctionRunner runner(CallOptions options) {
    return new FunctionRunner() {
      @Override
      public <T> CompletableFuture<T> run(
          KeyValueStore wrapper,
          Function<TransactionScope, ? extends CompletionStage<T>> function) {
        CompletableFuture<T> result = seams.loop().newFuture();
        try {
          enter(options, 0);
          pending.release(0);
          var unused =
              new OptimisticTransaction<>(
                      wrapper, TransactionScope.around(function), setting(options), result)
                  .start();
        } catch (FlotillaException busy) {
          result.completeExceptionally(busy);
        }
        return track(options, result);
      }
    };
  }

  private OptimisticTransaction.Setting setting(CallOptions options) {
    Executor executor = options.executor().orElse(Runnable::run);
    return new OptimisticTransaction.Setting(
        conflicts.within(options.deadlineNanos()), seams.loop(), executor, executor);
  }

  private void begin(TransactionRun run) {
    if (!run.isOver()) {
      transactions.put(run, true);
      run.start();
    }
  }

  void close() {
    refuse();
    seams.loop().execute(this::disconnect);
  }

  private void forgetCluster() {
    calls.forgetCluster();
    watchers.forgetCluster();
    failRuns(
        new FlotillaException(
            FlotillaException.Code.UNAVAILABLE, "a different cluster took over the endpoints"));
  }

  private void deny(FlotillaException denial) {
    calls.denyWaiting(denial);
    watchers.failAll(denial);
    failRuns(denial);
  }

  private void failRuns(FlotillaException failure) {
    cuts.failAll(failure);
    List.copyOf(scans.keySet()).forEach(scan -> scan.fail(failure));

    List.copyOf(transactions.keySet()).forEach(run -> run.interrupt(failure));
  }

  private void disconnect() {
    watch.close();
    sessions.close();
    calls.close();
    watchers.close("the client is closed");
    failRuns(Calls.closed());
    conflicts.close();
    admin.close();
    replicas.close();
    views.close(onClosed);
  }

  /** Fails all calls after the loop has died, so that no caller waits forever. */
  void abandon() {
    refuse();
    views.abandon();
    disconnect();
  }

  private void refuse() {
    coordination.close();
    flushes.close();
    inbox.close();
    scanInbox.close();
    cuts.refuse();
    transactionInbox.close();
    conflicts.refuse();
    admin.refuse();
    replicas.refuse();
  }

  private void start(RangeCall scan) {
    if (!scan.isOver()) {
      scans.put(scan, true);
      scan.start();
    }
  }

  private void over(RangeCall scan) {
    scans.remove(scan);
    pending.release(0);
  }

  <T> CompletableFuture<T> call(
      CallOptions options,
      int slot,
      Supplier<Operation.Builder> request,
      Function<Outcome, T> result) {
    CompletableFuture<T> future = seams.loop().newFuture();
    // An invalid call has no operation that says whether it writes.
    boolean isWrite = true;
    try {
      Operation.Builder operation = request.get();
      if (FunctionRunner.isAskedFor(operation)) {
        return runner(options).asAnswer();
      }
      isWrite = !Requests.isRead(operation);
      int bytes = Requests.bytes(operation);
      enter(options, bytes);
      PendingCall call =
          new PendingCall(
              operation,
              isWrite,
              slot,
              seams.loop().nanoTime() + options.deadlineNanos(),
              new FutureCompletion<>(future, result, pending, bytes, options, isWrite));
      inbox.add(call);
    } catch (FlotillaException refused) {
      if (isWrite) {
        options.writeFailed(refused);
      }
      future.completeExceptionally(refused);
    }
    return options.deliver(future);
  }

  /**
   * @param parts makes the calls for the single keys
   */
  <T> CompletableFuture<T> bulk(CallOptions options, Bulk<?, T> bulk, KeyValueStore parts) {
    CompletableFuture<T> result = seams.loop().newFuture();
    try { // Only checks for room. From now on the parts count.
      enter(options, 0);
      pending.release(0);
      bulk.run(parts, pending::hasRoomForBulk, result);
    } catch (FlotillaException busy) {
      result.completeExceptionally(busy);
    }
    return bulk.isWrite() ? track(options, result) : options.deliver(result);
  }

  CompletableFuture<Long> deleteRange(
      CallOptions options,
      KeyValueStore parts,
      Function<RangeDelete, CompletableFuture<Long>> start) {
    try { // Only checks for room. From now on the steps count.
      enter(options, 0);
      pending.release(0);
    } catch (FlotillaException busy) {
      return track(options, CompletableFuture.failedFuture(busy));
    }
    return track(options, start.apply(new RangeDelete(parts, seams.loop().newFuture())));
  }

  /** Returns the caller's future for a write that consists of several calls. */
  <T> CompletableFuture<T> track(CallOptions options, CompletableFuture<T> write) {
    flushes.track(options, write);
    return options.deliver(write);
  }

  /** Counts a read of a view as one pending call. */
  <T> CompletableFuture<T> admit(CallOptions options, Supplier<CompletableFuture<T>> read) {
    CompletableFuture<T> refused = seams.loop().newFuture();
    try {
      enter(options, 0);
    } catch (FlotillaException busy) {
      refused.completeExceptionally(busy);
      return options.deliver(refused);
    }
    CompletableFuture<T> result = refused;
    try {
      result = read.get();
    } catch (FlotillaException invalid) {
      refused.completeExceptionally(invalid);
    }
    return options.deliver(
        Futures.map(
            result,
            value -> value,
            complete -> {
              pending.release(0);
              complete.run();
            }));
  }

  CompletableFuture<Void> flush(CallOptions options) {
    return options.deliver(flushes.flush(options));
  }

  private void enter(CallOptions options, int bytes) {
    if (options.window() == CallOptions.ADMITTED) {
      pending.force(bytes);
    } else if (options.window() != CallOptions.NO_WINDOW && !seams.loop().inLoop()) {
      pending.acquire(bytes, options.window());
    } else if (!pending.tryAcquire(bytes)) {
      throw new FlotillaException(
          FlotillaException.Code.BUSY, "the client's limit on pending calls or bytes is reached");
    }
  }

  /** Converts an outcome to the caller's result and completes the future. */
  private record FutureCompletion<T>(
      CompletableFuture<T> future,
      Function<Outcome, T> convert,
      PendingLimit pending,
      int bytes,
      CallOptions options,
      boolean isWrite)
      implements PendingCall.Completion {
    @Override
    public void answered(Outcome outcome) {
      pending.release(bytes);
      try {
        future.complete(convert.apply(outcome));
      } catch (RuntimeException unconvertible) {
        // The function is the caller's, and must not stop the loop.
        future.completeExceptionally(unconvertible);
      }
    }

    @Override
    public Optional<CallTrace> trace() {
      return options.trace();
    }

    @Override
    public void failed(FlotillaException failure) {
      pending.release(bytes);
      if (isWrite && !future.isCancelled()) {
        options.writeFailed(failure);
      }
      future.completeExceptionally(failure);
    }

    @Override
    public boolean isCancelled() {
      return future.isCancelled();
    }

    @Override
    public Optional<CompletableFuture<?>> result() {
      return Optional.of(future);
    }
  }
}
