package io.flotilla.bench.fleet;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;

/**
 * Makes a coordinator send the rounds of a cut, and receive their answers, one after another. Calls
 * are free in the simulator, but their cost is what limits the size of a cluster that takes cuts.
 */
final class CostlyRounds implements Rpc {
  /** A call is assumed to cost 50 microseconds, half of that for its answer. */
  private static final long MESSAGE_NANOS = 25_000;

  private final Rpc rpc;
  private final EventLoop loop;
  private long busyUntilNanos;

  CostlyRounds(Rpc rpc, EventLoop loop) {
    this.rpc = rpc;
    this.loop = loop;
    this.busyUntilNanos = loop.nanoTime();
  }

  @Override
  public void ask(
      String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
    if (method.equals(InternalApi.Cuts.ROUND.name())) {
      RpcReply costly = RpcReply.of(answer -> inTurn(() -> reply.answer(answer)), reply::fail);
      inTurn(() -> rpc.ask(address, method, request, timeoutNanos, costly));
    } else {
      rpc.ask(address, method, request, timeoutNanos, reply);
    }
  }

  @Override
  public RpcStream open(String address, String method, RpcStream.Listener listener) {
    return rpc.open(address, method, listener);
  }

  private void inTurn(Runnable message) {
    long now = loop.nanoTime();
    busyUntilNanos = Math.max(now, busyUntilNanos) + MESSAGE_NANOS;
    loop.schedule(busyUntilNanos - now, message);
  }
}
