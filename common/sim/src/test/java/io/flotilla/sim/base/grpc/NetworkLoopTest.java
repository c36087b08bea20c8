package io.flotilla.sim.base.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.GrpcServerHost;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.sim.contract.RealLoopContract;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The loop that shares its thread with connections. */
final class NetworkLoopTest extends RealLoopContract {
  private final NetworkLoop loop = new NetworkLoop("loop", fatal::add);
  private final NetworkLoop otherLoop = new NetworkLoop("other-loop", fatal::add);

  @Override
  protected EventLoop loop() {
    return loop;
  }

  @Override
  protected EventLoop otherLoop() {
    return otherLoop;
  }

  @Override
  protected void close(EventLoop ended) {
    ((NetworkLoop) ended).close();
  }

  @Test
  void requestsAndResponsesArriveOnTheLoop() throws Exception {
    List<Boolean> inLoop = new CopyOnWriteArrayList<>();
    AtomicBoolean isFlooding = new AtomicBoolean(true);
    try (GrpcServerHost host = new GrpcServerHost("127.0.0.1", 0, RpcLimits.DEFAULT, loop);
        GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, otherLoop)) {
      host.bind(
          "test.Echo/Echo",
          (call, reply) -> {
            inLoop.add(loop.inLoop());
            reply.answer(call.request());
          });
      host.open();
      // Tasks without end may slow the network down, not stop it.
      loop.execute(() -> flood(isFlooding));
      rpc.ask(
          host.address(),
          "test.Echo/Echo",
          ByteString.EMPTY,
          10_000_000_000L,
          new Recorder(inLoop));
      await(() -> inLoop.size() == 2);
      isFlooding.set(false);
    }
    assertThat(inLoop).containsExactly(true, true);
  }

  private void flood(AtomicBoolean isFlooding) {
    if (isFlooding.get()) {
      loop.execute(() -> flood(isFlooding));
    }
  }

  private final class Recorder implements RpcReply {
    private final List<Boolean> inLoop;

    Recorder(List<Boolean> inLoop) {
      this.inLoop = inLoop;
    }

    @Override
    public void answer(ByteString response) {
      inLoop.add(otherLoop.inLoop());
    }

    @Override
    public void fail(RpcFailure failure) {
      fatal.add(new AssertionError(failure));
    }
  }
}
