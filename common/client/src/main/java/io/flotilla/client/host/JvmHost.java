package io.flotilla.client.host;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.ReconnectingRpc;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.runtime.Daemons;
import io.flotilla.base.runtime.Ticker;
import io.flotilla.base.tls.Tls;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The real threads and sockets of one client in an application's JVM. */
public final class JvmHost implements ClientHost {
  private static final Duration TERMINATION_MAX = Duration.ofSeconds(1);

  private final Executor rescue = Daemons.pool("flotilla-rescue");
  private final Ticker ticker = new Ticker();
  private final Tls tls;

  public JvmHost(Tls tls) {
    this.tls = tls;
  }

  @Override
  public Transport open(Consumer<Throwable> onError) {
    NetworkLoop loop = NetworkLoop.forApplication("flotilla-client", onError);
    GrpcRpc grpc = new GrpcRpc(RpcLimits.DEFAULT, loop, tls);
    Rpc rpc = new ReconnectingRpc(grpc.withFrames(ClientSeams.BATCH), loop, grpc::reconnect);
    return new Transport(
        new ClientSeams(loop, rpc, new SplittableRandom()),
        () -> {
          try {
            grpc.close();
            grpc.awaitTermination(TERMINATION_MAX);
          } finally {
            loop.close();
          }
        });
  }

  @Override
  public void repeat(long tickNanos, BooleanSupplier step) {
    ticker.start("flotilla-supervisor", tickNanos, step);
  }

  @Override
  public void wake() {
    ticker.wake();
  }

  @Override
  public void execute(Runnable task) {
    rescue.execute(task);
  }

  @Override
  public void await(CompletableFuture<?> event, long nanos) {
    CountDownLatch latch = new CountDownLatch(1);
    var _ = event.thenRun(latch::countDown);
    var unusedHasCome = Uninterruptibles.awaitUninterruptibly(latch, Duration.ofNanos(nanos));
  }

  @Override
  public void report(Throwable error) {
    System.getLogger(LOGGER)
        .log(Level.ERROR, "the client restarts after an error, and its pending calls fail", error);
  }
}
