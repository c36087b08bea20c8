package io.flotilla.bench.jmh;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcServerHost;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.StreamHandler;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A node's RPC handlers. They are called directly until the node has started, and then served on a
 * port. Any thread.
 */
final class RpcHandlers implements RpcServer {
  private static final long ASK_SECONDS = 30;

  private final Map<String, RpcHandler> handlers = new ConcurrentHashMap<>();
  private final Map<String, StreamHandler> streams = new ConcurrentHashMap<>();

  /** Replaces an earlier binding, because a node rebinds its handlers after bootstrap. */
  @Override
  public void bind(String method, RpcHandler handler) {
    handlers.put(method, handler);
  }

  @Override
  public void bindStream(String method, StreamHandler handler) {
    streams.put(method, handler);
  }

  /** Binds all handlers to {@code port}, which must not be open yet. */
  void connect(GrpcServerHost port) {
    handlers.forEach(port::bind);
    streams.forEach(port::bindStream);
  }

  /** Calls a handler directly and waits for the response. */
  ByteString ask(String method, ByteString request) throws Exception {
    CompletableFuture<ByteString> answer = new CompletableFuture<>();
    Objects.requireNonNull(handlers.get(method), method)
        .handle(
            new Call(method, request, TimeUnit.SECONDS.toNanos(ASK_SECONDS), "here"),
            RpcReply.of(
                answer::complete,
                failure ->
                    answer.completeExceptionally(new IllegalStateException(failure.toString()))));
    return answer.get(ASK_SECONDS, TimeUnit.SECONDS);
  }
}
