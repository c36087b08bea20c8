package io.flotilla.client.view;

import io.flotilla.base.call.Endpoints;
import io.flotilla.base.call.Method;
import io.flotilla.base.call.Retry;
import io.flotilla.base.call.Retry.Next;
import io.flotilla.base.call.Retry.Time;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.TimeoutExtendingRpc;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.handoff.PendingWork;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.client.request.RetriedCall;
import io.flotilla.internal.v1.PinRequest;
import io.flotilla.internal.v1.PinResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends calls to the nodes that keep a view, again and again until their timeout. Any thread may
 * ask; the rest is owned by the loop. The stages of its futures run inside the loop's tasks, so
 * they may use its state, and no application may get them.
 */
final class PinCalls {
  /** A silent way to a node is left after this time, unless an answer is arriving on it. */
  private static final long ATTEMPT_NANOS = 2_000_000_000L;

  private final EventLoop loop;
  private final Retry retry;
  private final PendingWork pending;

  /** A node that keeps a part of a view, and the addresses that lead to it: its own comes first. */
  record Keeper(int node, Endpoints ways) {}

  PinCalls(ClientSeams seams) {
    this.loop = seams.loop();
    this.retry = new Retry(loop, new TimeoutExtendingRpc(loop, seams.rpc()), seams.random());
    this.pending = new PendingWork(loop);
  }

  CompletableFuture<PinResponse> ask(
      Keeper keeper,
      Method<PinRequest, PinResponse> method,
      PinRequest.Builder request,
      long timeoutNanos) {
    PinRequest message = request.setNode(keeper.node).build();
    Time time = Time.until(loop.nanoTime() + timeoutNanos, ATTEMPT_NANOS);
    CompletableFuture<PinResponse> result = new CompletableFuture<>();
    PinCall call = new PinCall(keeper.node, result);
    return pending.submit(
        result, () -> retry.start(keeper.ways, method, () -> message, time, call));
  }

  /** Fails all calls. */
  void close() {
    pending.close();
  }

  private static final class PinCall extends RetriedCall<PinResponse, PinResponse> {
    private final int node;

    PinCall(int node, CompletableFuture<PinResponse> result) {
      super(result);
      this.node = node;
    }

    @Override
    public Next answered(PinResponse response) {
      return complete(response);
    }

    /** All ways lead to the same node, so another one does not help if that node is busy. */
    @Override
    public Next after(String address, RpcFailure failure, Next usual) {
      return failure.code() == RpcFailure.Code.BUSY ? Next.SAME_NODE : usual;
    }

    /** A node that is slow may answer the next read. One that is gone has lost its pins. */
    @Override
    public void timedOut(Optional<RpcFailure> refusal, RpcFailure last) {
      switch (last.code()) {
        case BUSY -> fail(Code.BUSY, "node " + node + ": " + last.message());
        case NO_ANSWER -> fail(Code.UNAVAILABLE, "node " + node + ": " + last.message());
        default ->
            fail(Code.TOO_OLD, "the view has ended, because node " + node + " cannot be reached");
      }
    }
  }
}
