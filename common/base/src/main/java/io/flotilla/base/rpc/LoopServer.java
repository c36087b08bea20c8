package io.flotilla.base.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.runtime.EventLoop;

/** Serves calls on a loop, and rejects malformed requests on behalf of all services. */
public final class LoopServer {
  private final EventLoop loop;
  private final RpcServer server;

  public LoopServer(EventLoop loop, RpcServer server) {
    this.loop = loop;
    this.server = server;
  }

  /** Serves one method. */
  public interface Method {
    /** Takes {@code call}, on the loop; {@code reply} must be completed exactly once. */
    void serve(Call call, RpcReply reply) throws InvalidProtocolBufferException;
  }

  /** Binds a unary method. */
  public void bind(String name, Method method) {
    server.bind(name, (call, reply) -> loop.execute(() -> serve(method, call, reply)));
  }

  private static void serve(Method method, Call call, RpcReply reply) {
    try {
      method.serve(call, reply);
    } catch (InvalidProtocolBufferException malformed) {
      reply.fail(new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, "malformed request"));
    }
  }
}
