package io.flotilla.shardctrler.rebuild;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Idempotent calls to single nodes, retried until a deadline. Futures complete on the loop. */
final class NodeCalls {
  private static final long RETRY_NANOS = 250_000_000L;

  private final EventLoop loop;
  private final Rpc rpc;
  private final long timeoutNanos;

  NodeCalls(EventLoop loop, Rpc rpc, long timeoutNanos) {
    this.loop = loop;
    this.rpc = rpc;
    this.timeoutNanos = timeoutNanos;
  }

  /** The results of all {@code calls}, in their order. */
  static <T> CompletableFuture<List<T>> all(Stream<CompletableFuture<T>> calls) {
    List<CompletableFuture<T>> started = calls.toList();
    return CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> started.stream().map(CompletableFuture::join).toList());
  }

  /** Completes when the next attempt is due. */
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
  <T> CompletableFuture<T> ask(
      String address, String method, MessageLite request, Parser<T> parser) {
    Attempts<T> attempts = new Attempts<>(address, method, request.toByteString(), parser);
    attempts.send();
    return attempts.result;
  }

  private final class Attempts<T> {
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final long deadline = deadline();
    private final String address;
    private final String method;
    private final ByteString request;
    private final Parser<T> parser;

    Attempts(String address, String method, ByteString request, Parser<T> parser) {
      this.address = address;
      this.method = method;
      this.request = request;
      this.parser = parser;
    }

    /** One lost message must not use up the deadline. */
    void send() {
      rpc.ask(
          address,
          method,
          request,
          timeoutNanos / 2,
          Replies.parsing(
              parser,
              response -> loop.execute(() -> result.complete(response)),
              failure -> loop.schedule(RETRY_NANOS, () -> retry(failure))));
    }

    private void retry(RpcFailure failure) {
      if (failure.isDenial()) {
        result.completeExceptionally(FlotillaException.denied(failure));
      } else if (failure.code() == RpcFailure.Code.INVALID_ARGUMENT
          || failure.equals(Replies.MALFORMED)
          || isExceeded(deadline)) {
        result.completeExceptionally(
            RebuildFailure.unavailable(address + ": " + failure.message()));
      } else {
        send();
      }
    }
  }
}
