package io.flotilla.base.call;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.base.runtime.EventLoop;
import java.util.function.Function;

/** Serves calls on a loop, and rejects malformed requests on behalf of all services. */
public final class LoopServer {
  /** The answer to a request that does not parse. */
  public static final RpcFailure MALFORMED =
      new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, "malformed request");

  private final EventLoop loop;
  private final RpcServer server;

  public LoopServer(EventLoop loop, RpcServer server) {
    this.loop = loop;
    this.server = server;
  }

  /** Serves one method. */
  public interface Handler<Q, R extends MessageLite> {
    /** Takes a request, on the loop. It may throw if bytes inside the request do not parse. */
    void serve(Q request, Reply<R> reply) throws InvalidProtocolBufferException;
  }

  /** Binds a unary method. */
  public <Q extends MessageLite, R extends MessageLite> void bind(
      Method<Q, R> method, Handler<Q, R> handler) {
    server.bind(
        method.name(), (call, reply) -> loop.execute(() -> serve(method, handler, call, reply)));
  }

  /** Binds a unary method that answers at once. */
  public <Q extends MessageLite, R extends MessageLite> void answer(
      Method<Q, R> method, Function<Q, R> response) {
    bind(method, (request, reply) -> reply.answer(response.apply(request)));
  }

  /** Binds a streaming method. Its handler runs on the transport's thread. */
  public void bindStream(Method<?, ?> method, StreamHandler handler) {
    server.bindStream(method.name(), handler);
  }

  /** Gives a call that is on the loop already to its handler. */
  public static <Q extends MessageLite, R extends MessageLite> void serve(
      Method<Q, R> method, Handler<Q, R> handler, Call call, RpcReply reply) {
    try {
      handler.serve(method.requests().parseFrom(call.request()), new Reply<>(call, reply));
    } catch (InvalidProtocolBufferException malformed) {
      reply.fail(MALFORMED);
    }
  }
}
