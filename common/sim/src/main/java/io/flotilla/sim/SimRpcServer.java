package io.flotilla.sim;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcFailure.Code;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.StreamHandler;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** The RPC server of a simulated process at one address. */
public final class SimRpcServer implements RpcServer {
  private final SimNode node;
  private final ProcessRun life;
  private final String address;
  private final Map<String, RpcHandler> handlers = new TreeMap<>();
  private final Map<String, StreamHandler> streams = new TreeMap<>();
  private BooleanSupplier isReady = () -> true;
  private boolean closed;

  SimRpcServer(SimNode node, String address) {
    this.node = node;
    this.life = node.life();
    this.address = address;
  }

  @Override
  public void bind(String method, RpcHandler handler) {
    handlers.put(method, handler);
  }

  @Override
  public void bindStream(String method, StreamHandler handler) {
    streams.put(method, handler);
  }

  /** Until then, a method without a handler is unavailable and not unknown, as on a real node. */
  public void readyWhen(BooleanSupplier hasBoundAll) {
    isReady = hasBoundAll;
  }

  /** Stops listening: new calls are refused, and open streams break. */
  public void close() {
    closed = true;
    for (ProcessRun.Connection connection : life.connections()) {
      if (connection instanceof SimStream.End end && end.isAt(address)) {
        end.close();
      }
    }
  }

  boolean isOpen() {
    return !closed && life.isAlive();
  }

  /** Whether the machine is off, so that it does not even refuse connections. */
  boolean isSilent() {
    return life.isSilent();
  }

  SimNode node() {
    return node;
  }

  ProcessRun life() {
    return life;
  }

  RpcFailure unbound(String method) {
    return new RpcFailure(isReady.getAsBoolean() ? Code.UNIMPLEMENTED : Code.UNAVAILABLE, method);
  }

  Optional<RpcHandler> handler(String method) {
    return Optional.ofNullable(handlers.get(method));
  }

  Optional<StreamHandler> stream(String method) {
    return Optional.ofNullable(streams.get(method));
  }
}
