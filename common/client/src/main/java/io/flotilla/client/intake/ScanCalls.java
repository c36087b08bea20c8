package io.flotilla.client.intake;

import io.flotilla.base.shard.KeyLimits;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.ScanPage;
import io.flotilla.client.atomically.RangeStore;
import io.flotilla.client.atomically.StrayCall;
import io.flotilla.client.call.Calls;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.handoff.GuardedLoop;
import io.flotilla.client.handoff.PendingWork;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.client.map.MapWatch;
import io.flotilla.client.request.Requests;
import io.flotilla.client.routing.ShardRouter;
import io.flotilla.client.scan.Count;
import io.flotilla.client.scan.LiveOwners;
import io.flotilla.client.scan.RangeCall;
import io.flotilla.client.scan.RangesCall;
import io.flotilla.client.scan.Scan;
import io.flotilla.client.scan.ScanRows;
import io.flotilla.v1.RangesRequest;
import io.flotilla.v1.RangesResponse;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Starts the scans and counts of a client. */
public final class ScanCalls {
  private final ClientSeams seams;
  private final CallAdmission admission;
  private final ShardRouter router;
  private final MapWatch watch;
  private final RangeCall.Context ranges;

  /** For the calls that a transaction makes by itself. That one was admitted already. */
  private final RangeCall.Context ofTransactions;

  private final PendingWork pending;

  public ScanCalls(
      ClientSeams seams,
      CallAdmission admission,
      ShardRouter router,
      MapWatch watch,
      Calls calls,
      PendingWork pending) {
    this.seams = seams;
    this.admission = admission;
    this.router = router;
    this.watch = watch;
    this.ranges = new RangeCall.Context(seams, new LiveOwners(router, watch, calls), this::over);
    this.ofTransactions = new RangeCall.Context(seams, ranges.owners(), pending::finished);
    this.pending = pending;
  }

  /** A page with its watch token. */
  public CompletableFuture<ScanResponse> response(CallOptions options, ScanRequest request) {
    CompletableFuture<ScanResponse> page = seams.loop().newFuture();
    return read(options, request, page, deadline -> scan(ranges, deadline, request, page));
  }

  private Scan scan(
      RangeCall.Context context,
      long deadlineNanos,
      ScanRequest request,
      CompletableFuture<ScanResponse> page) {
    Consumer<ScanRows> answer =
        rows ->
            page.complete(rows.response(watch.cluster(), router.map().orElseThrow().shardCount()));
    return new Scan(context, deadlineNanos, request, page, answer);
  }

  /** The calls by which a function's ranges without a tag are checked. */
  RangeStore rangeStore(CallOptions options) {
    return new RangeStore() {
      @Override
      public CompletableFuture<RangesResponse> ask(RangesRequest request) {
        return ScanCalls.this.ask(
            options, request, seams.loop().nanoTime() + options.deadlineNanos());
      }

      @Override
      public CompletableFuture<ScanResponse> scan(ScanRequest request) {
        CompletableFuture<ScanResponse> page = seams.loop().newFuture();
        submit(
            options,
            page,
            deadline -> ScanCalls.this.scan(ofTransactions, deadline, request, page));
        return page;
      }
    };
  }

  CompletableFuture<RangesResponse> ask(
      CallOptions options, RangesRequest request, long deadlineNanos) {
    CompletableFuture<RangesResponse> answer = seams.loop().newFuture();
    submit(options, answer, _ -> new RangesCall(ofTransactions, deadlineNanos, request, answer));
    return answer;
  }

  public CompletableFuture<ScanPage> page(CallOptions options, ScanRequest request) {
    return page(options, request, rows -> ScanPage.of(rows.message().build()));
  }

  public <T> CompletableFuture<T> page(
      CallOptions options, ScanRequest request, Function<ScanRows, T> result) {
    CompletableFuture<T> page = seams.loop().newFuture();
    Consumer<ScanRows> answer = rows -> page.complete(result.apply(rows));
    return read(
        options,
        request,
        page,
        deadline ->
            new Scan(
                ranges, deadline, request.toBuilder().setWithoutToken(true).build(), page, answer));
  }

  public CompletableFuture<Long> count(CallOptions options, ScanRequest range) {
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
      StrayCall.READ.note();
      admission.start(options, 0, () -> submit(options, result, withDeadline));
    } catch (FlotillaException refused) {
      result.completeExceptionally(refused);
    }
    return options.deliver(result);
  }

  private RangeCall submit(
      CallOptions options, CompletableFuture<?> result, LongFunction<RangeCall> withDeadline) {
    GuardedLoop.retime(result, options.deadlineNanos());
    RangeCall call = withDeadline.apply(seams.loop().nanoTime() + options.deadlineNanos());
    call.traceIn(options.trace());
    pending.submit(call);
    Futures.onCancel(result, () -> seams.loop().execute(call::cancel));
    return call;
  }

  private void over(RangeCall scan) {
    pending.finished(scan);
    admission.leave(0);
  }
}
