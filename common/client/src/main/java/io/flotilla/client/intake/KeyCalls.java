package io.flotilla.client.intake;

import io.flotilla.base.runtime.DeferredFuture;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.atomically.StrayCall;
import io.flotilla.client.bulk.BulkCall;
import io.flotilla.client.bulk.RangeDelete;
import io.flotilla.client.call.PendingCall;
import io.flotilla.client.handoff.CallTrace;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.handoff.GuardedLoop;
import io.flotilla.client.handoff.Inbox;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Starts the calls of a client on one key, and those that consist of many of them. Any thread. */
public final class KeyCalls {
  private final ClientSeams seams;
  private final CallAdmission admission;
  private final Flushes flushes;
  private final Inbox<PendingCall> inbox;
  private final IntSupplier clustersLeft;
  private final AtomicLong rangeDeletes = new AtomicLong();

  public KeyCalls(
      ClientSeams seams,
      CallAdmission admission,
      Flushes flushes,
      Inbox<PendingCall> inbox,
      IntSupplier clustersLeft) {
    this.seams = seams;
    this.admission = admission;
    this.flushes = flushes;
    this.inbox = inbox;
    this.clustersLeft = clustersLeft;
  }

  public <T> CompletableFuture<T> call(
      CallOptions options,
      int slot,
      Supplier<Operation.Builder> request,
      Function<Outcome, T> result) {
    // An invalid call has no operation that says whether it writes.
    boolean isWrite = true;
    try {
      Operation.Builder operation = request.get();
      isWrite = !Requests.isRead(operation);
      if (isWrite || operation.hasGet()) {
        StrayCall.note(operation);
      }
      return options.deliver(submit(options, slot, operation, isWrite, result));
    } catch (FlotillaException refused) {
      if (isWrite) {
        options.writeFailed(refused);
      }
      CompletableFuture<T> future = new DeferredFuture<>(seams.loop());
      future.completeExceptionally(refused);
      return options.deliver(future);
    }
  }

  private <T> CompletableFuture<T> submit(
      CallOptions options,
      int slot,
      Operation.Builder operation,
      boolean isWrite,
      Function<Outcome, T> result) {
    int bytes = Requests.bytes(operation);
    return admission.start(
        options,
        bytes,
        () -> {
          CompletableFuture<T> future = options.newCall(seams.loop(), isWrite);
          GuardedLoop.retime(future, options.deadlineNanos());
          inbox.add(
              new PendingCall(
                  operation,
                  isWrite,
                  slot,
                  seams.loop().nanoTime() + options.deadlineNanos(),
                  new FutureCompletion<>(future, result, admission, bytes, options, isWrite)));
          return future;
        });
  }

  /** Starts {@code bulk}, whose calls for the single keys go to {@code parts}. */
  public <T> CompletableFuture<T> bulk(
      CallOptions options, BulkCall<?, T> bulk, KeyValueStore parts) {
    CompletableFuture<T> result = options.newCall(seams.loop(), bulk.isWrite());
    try {
      admission.check(options);
      bulk.run(parts, admission::hasRoomForBulk, result);
    } catch (FlotillaException busy) {
      result.completeExceptionally(busy);
    }
    return bulk.isWrite() ? flushes.track(options, result) : options.deliver(result);
  }

  public CompletableFuture<Long> deleteRange(
      CallOptions options,
      KeyValueStore parts,
      Function<RangeDelete, CompletableFuture<Long>> start) {
    try {
      admission.check(options);
    } catch (FlotillaException busy) {
      return flushes.track(options, CompletableFuture.failedFuture(busy));
    }
    RangeDelete delete = new RangeDelete(parts, options.newCall(seams.loop(), true), clustersLeft);
    return flushes.track(options, start.apply(delete.withId(rangeDeletes.incrementAndGet())));
  }

  /** Converts an outcome to the caller's result and completes the future. */
  private record FutureCompletion<T>(
      CompletableFuture<T> future,
      Function<Outcome, T> convert,
      CallAdmission admission,
      int bytes,
      CallOptions options,
      boolean isWrite)
      implements PendingCall.Completion {
    @Override
    public void answered(Outcome outcome) {
      admission.leave(bytes);
      Futures.complete(future, () -> convert.apply(outcome));
    }

    @Override
    public Optional<CallTrace> trace() {
      return options.trace();
    }

    @Override
    public void failed(FlotillaException failure) {
      admission.leave(bytes);
      if (isWrite && !future.isCancelled()) {
        options.writeFailed(failure);
      }
      future.completeExceptionally(failure);
    }

    @Override
    public boolean isOfBulk() {
      return options.window() == CallOptions.BULK;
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
