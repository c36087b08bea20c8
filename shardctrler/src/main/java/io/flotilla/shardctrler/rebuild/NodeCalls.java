package io.flotilla.shardctrler.rebuild;

import com.google.protobuf.MessageLite;
import io.flotilla.base.call.Endpoints;
import io.flotilla.base.call.Method;
import io.flotilla.base.call.Retry;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.host.ClientSeams;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Idempotent calls to single nodes, retried until a deadline. Owned by the loop. */
final class NodeCalls {
  private static final long RETRY_NANOS = 250_000_000L;
  private static final long PROBE_NANOS = 2_000_000_000L;

  private final EventLoop loop;
  private final Retry retry;
  private final long timeoutNanos;

  NodeCalls(ClientSeams seams, long timeoutNanos) {
    this.loop = seams.loop();
    this.retry = new Retry(loop, seams.rpc(), seams.random());
    this.timeoutNanos = timeoutNanos;
  }

  /** Completes on the loop, when the next attempt is due. Any thread. */
  CompletableFuture<Boolean> pause() {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    loop.schedule(RETRY_NANOS, () -> over.complete(true));
    return over;
  }

  /** The deadline of something that starts now. */
  long deadline() {
    return loop.nanoTime() + timeoutNanos;
  }

  boolean isExceeded(long deadline) {
    return loop.nanoTime() - deadline >= 0;
  }

  /** Fails with a {@link RebuildFailure} if the node refuses the call or does not answer. */
  <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> ask(
      String address, Method<Q, R> method, Q request) {
    // One lost message must not use up the deadline.
    Retry.Time time = Retry.Time.until(deadline(), timeoutNanos / 2);
    return retry
        .ask(new Endpoints(List.of(address)), method, request, time)
        .thenApply(result ->
            result
                .response()
                .orElseThrow(() -> failureOf(address, result.failure().orElseThrow())));
  }

  /** Whether a call succeeds within a few seconds. */
  <Q extends MessageLite, R extends MessageLite> CompletableFuture<Boolean> isAnswered(
      String address, Method<Q, R> method, Q request) {
    Retry.Time time = Retry.Time.until(loop.nanoTime() + PROBE_NANOS, PROBE_NANOS / 2);
    return retry
        .ask(new Endpoints(List.of(address)), method, request, time)
        .thenApply(result -> result.response().isPresent());
  }

  private static RuntimeException failureOf(String address, RpcFailure failure) {
    return failure.isDenial()
        ? FlotillaException.denied(failure)
        : RebuildFailure.unavailable(address + ": " + failure.message());
  }
}
