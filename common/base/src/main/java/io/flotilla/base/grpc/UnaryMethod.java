package io.flotilla.base.grpc;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.base.port.ConnectionMemory;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcFailure.Code;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcReply;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one unary method on the network thread. The response may come from any thread. */
final class UnaryMethod implements ServerCallHandler<ByteString, ByteString> {
  /** The remote address, set once per connection. */
  static final Attributes.Key<String> CALLER = Attributes.Key.create("flotilla-caller");

  private static final Logger log = LoggerFactory.getLogger(UnaryMethod.class);

  private final String method;
  private final RpcHandler handler;
  private final RpcLimits limits;
  private final Optional<LargeRequests> large;

  UnaryMethod(String method, RpcHandler handler, RpcLimits limits, Optional<LargeRequests> large) {
    this.large = large;
    this.method = method;
    this.handler = handler;
    this.limits = limits;
  }

  @Override
  public ServerCall.Listener<ByteString> startCall(
      ServerCall<ByteString, ByteString> call, Metadata headers) {
    // Surplus messages are read and dropped. Unread, they would stay in gRPC's buffers.
    call.request(Integer.MAX_VALUE);
    return new RequestListener(call);
  }

  private long remainingNanos() {
    Deadline deadline = Context.current().getDeadline();
    if (deadline == null) {
      return limits.deadlineNanosMax();
    }
    return Math.min(limits.deadlineNanosMax(), deadline.timeRemaining(TimeUnit.NANOSECONDS));
  }

  private void handle(ServerCall<ByteString, ByteString> call, ByteString request, Reply reply) {
    String caller = call.getAttributes().get(CALLER);
    Call received =
        new Call(
            method,
            request,
            remainingNanos(),
            caller == null ? "unknown" : caller,
            LoginGuard.ACCESS.get());
    try {
      handler.handle(received, reply);
    } catch (RuntimeException | Error e) {
      // The handler only hops to a loop, so this is a defect; the connection must outlive it.
      log.error("handler of {} failed", method, e);
      reply.failUnlessDone(new RpcFailure(Code.UNKNOWN_OUTCOME, "handler failed"));
    }
  }

  /** Collects the one request. Network thread, one call at a time. */
  private final class RequestListener extends ServerCall.Listener<ByteString> {
    private final ServerCall<ByteString, ByteString> call;
    private final Reply reply;
    private ByteString request = ByteString.EMPTY;
    private int requests;

    RequestListener(ServerCall<ByteString, ByteString> call) {
      this.call = call;
      this.reply = new Reply(call);
    }

    @Override
    public void onMessage(ByteString message) {
      request = message;
      requests++;
    }

    @Override
    public void onHalfClose() {
      if (request.size() > limits.messageBytesMax()
          && large.filter(it -> it.admits(method, request)).isEmpty()) {
        call.close(Status.RESOURCE_EXHAUSTED.withDescription(limits.tooLarge()), new Metadata());
      } else if (requests == 1) {
        handle(call, request, reply);
      } else {
        reply.fail(new RpcFailure(Code.INVALID_ARGUMENT, requests + " requests instead of one"));
      }
    }

    @Override
    public void onCancel() {
      reply.cancelled();
    }
  }

  /** Sends the response. It is dropped if the call has already ended. */
  private static final class Reply implements RpcReply {
    private final ServerCall<ByteString, ByteString> call;
    private final AtomicBoolean done = new AtomicBoolean();
    private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();

    Reply(ServerCall<ByteString, ByteString> call) {
      this.call = call;
    }

    @Override
    public void answer(ByteString response) {
      Check.that(done.compareAndSet(false, true), "a call is answered once");
      if (!ConnectionMemory.of(call.getAttributes()).reserve(response.size())) {
        close(new RpcFailure(Code.UNKNOWN_OUTCOME, "this node has no memory for the response"));
        return;
      }
      call.sendHeaders(new Metadata());
      call.sendMessage(response);
      call.close(Status.OK, new Metadata());
    }

    @Override
    public void fail(RpcFailure failure) {
      Check.that(done.compareAndSet(false, true), "a call is answered once");
      close(failure);
    }

    @Override
    public void onCancelled(Runnable action) {
      var _ = cancelled.thenRun(action);
    }

    @Override
    public CallerMemory memory() {
      return ConnectionMemory.of(call.getAttributes()).account();
    }

    void cancelled() {
      cancelled.complete(true);
    }

    void failUnlessDone(RpcFailure failure) {
      if (done.compareAndSet(false, true)) {
        close(failure);
      }
    }

    private void close(RpcFailure failure) {
      call.close(FailureStatus.status(failure), FailureStatus.trailers(failure));
    }
  }
}
