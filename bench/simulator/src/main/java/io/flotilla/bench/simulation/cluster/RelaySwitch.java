package io.flotilla.bench.simulation.cluster;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.raft.detour.Relay;
import java.util.function.BooleanSupplier;

/** A client port that can refuse to relay calls, so that no detour begins. */
record RelaySwitch(RpcServer server, BooleanSupplier isOn) implements RpcServer {
  @Override
  public void bind(String method, RpcHandler handler) {
    RpcHandler switched =
        (call, reply) -> {
          if (isOn.getAsBoolean()) {
            handler.handle(call, reply);
          } else {
            reply.fail(new RpcFailure(RpcFailure.Code.UNIMPLEMENTED, method));
          }
        };
    server.bind(method, method.equals(Relay.CALL) ? switched : handler);
  }

  @Override
  public void bindStream(String method, StreamHandler handler) {
    server.bindStream(method, handler);
  }
}
