package io.flotilla.client.view;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Backoff;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.ClientSeams;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.call.Calls;
import io.flotilla.client.handoff.Inbox;
import io.flotilla.client.request.Requests;
import io.flotilla.internal.v1.PinRequest;
import io.flotilla.internal.v1.PinResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Sends calls to the nodes that keep a view, again and again until their timeout. Any thread may
 * ask; the rest is owned by the loop. The stages of its futures run inside the loop's tasks, so
 * they may use its state, and no application may get them.
 */
final class PinCalls {
  private static final String SERVICE = "flotilla.internal.v1.Pins/";

  /** A silent way to a node is left after this time, which then doubles. */
  private static final long ATTEMPT_NANOS = 2_000_000_000L;

  private final ClientSeams seams;
  private final EventLoop loop;
  private final Backoff backoff;
  private final Inbox<PinCall> inbox;
  private final Set<PinCall> pending = new LinkedHashSet<>();

  /** A node that keeps a part of a view, and the addresses that lead to it: its own comes first. */
  static final class Keeper {
    private final int node;
    private final List<String> addresses;
    private int current;

    Keeper(int node, List<String> addresses) {
      this.node = node;
      this.addresses = addresses;
    }
  }

  PinCalls(ClientSeams seams) {
    this.seams = seams;
    this.loop = seams.loop();
    this.backoff = new Backoff(seams.random());
    this.inbox =
        new Inbox<>(
            loop, PinCall::start, call -> call.result.completeExceptionally(Calls.closed()));
  }

  CompletableFuture<PinResponse> ask(
      Keeper keeper, String method, PinRequest.Builder request, long timeoutNanos) {
    PinCall call =
        new PinCall(
            keeper,
            SERVICE + method,
            request.setNode(keeper.node).build().toByteString(),
            loop.nanoTime() + timeoutNanos);
    inbox.add(call);
    return call.result;
  }

  /** Fails all calls. */
  void close() {
    inbox.close();
    List.copyOf(pending).forEach(call -> call.fail(Calls.closed()));
  }

  private final class PinCall {
    private final CompletableFuture<PinResponse> result = new CompletableFuture<>();
    private final Keeper keeper;
    private final String method;
    private final ByteString request;
    private final long deadlineNanos;
    private RpcFailure last = new RpcFailure(RpcFailure.Code.NO_ANSWER, "it was not asked in time");
    private long attemptNanos = ATTEMPT_NANOS;
    private int attempts;

    PinCall(Keeper keeper, String method, ByteString request, long deadlineNanos) {
      this.keeper = keeper;
      this.method = method;
      this.request = request;
      this.deadlineNanos = deadlineNanos;
    }

    void start() {
      pending.add(this);
      send();
    }

    private void send() {
      long left = deadlineNanos - loop.nanoTime();
      if (result.isDone()) {
        pending.remove(this);
      } else if (left <= 0) {
        fail(timedOut());
      } else {
        int way = keeper.current;
        seams
            .rpc()
            .ask(
                keeper.addresses.get(way),
                method,
                request,
                Math.min(attemptNanos, left),
                Replies.parsing(
                    PinResponse.parser(),
                    response -> loop.execute(() -> answered(response)),
                    failure -> loop.execute(() -> failed(way, failure))));
      }
    }

    private void answered(PinResponse response) {
      pending.remove(this);
      result.complete(response);
    }

    private void failed(int way, RpcFailure failure) {
      switch (failure.code()) {
        case UNAUTHENTICATED, PERMISSION_DENIED -> fail(FlotillaException.denied(failure));
        case TOO_OLD -> fail(new FlotillaException(Code.TOO_OLD, failure.message()));
        case INVALID_ARGUMENT -> fail(Requests.invalid(failure.message()));
        case BUSY -> later(failure);
        default -> {
          // Several calls may fail on one way, and must not skip the next ones.
          if (keeper.current == way) {
            keeper.current = (way + 1) % keeper.addresses.size();
          }
          later(failure);
        }
      }
    }

    private void later(RpcFailure failure) {
      long left = Math.max(0, deadlineNanos - loop.nanoTime());
      // The last attempt may have had next to no time, and then says nothing about the node.
      if (failure.isDefinite() || left > 0 || attempts == 0) {
        last = failure;
      }
      if (!failure.isDefinite()) {
        attemptNanos = Math.min(left, 2 * attemptNanos);
      }
      loop.schedule(Math.min(left, backoff.nanosAfter(attempts++)), this::send);
    }

    /** A node that is slow may answer the next read. One that is gone has lost its pins. */
    private FlotillaException timedOut() {
      String node = "node " + keeper.node;
      return switch (last.code()) {
        case BUSY -> new FlotillaException(Code.BUSY, node + ": " + last.message());
        case NO_ANSWER -> new FlotillaException(Code.UNAVAILABLE, node + ": " + last.message());
        default ->
            new FlotillaException(
                Code.TOO_OLD, "the view has ended, because " + node + " cannot be reached");
      };
    }

    private void fail(FlotillaException failure) {
      pending.remove(this);
      result.completeExceptionally(failure);
    }
  }
}
