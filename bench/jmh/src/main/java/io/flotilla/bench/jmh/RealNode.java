package io.flotilla.bench.jmh;

import com.google.protobuf.ByteString;
import io.flotilla.base.Meter;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.GrpcServerHost;
import io.flotilla.base.grpc.GrpcWire;
import io.flotilla.base.grpc.NetworkLoop;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.grpc.WireLimits;
import io.flotilla.base.runtime.FileDisk;
import io.flotilla.base.runtime.ThreadEventLoop;
import io.flotilla.bench.simulation.cluster.FailFastListener;
import io.flotilla.raft.RaftConfig;
import io.flotilla.raft.host.Node;
import io.flotilla.raft.host.NodeConfig;
import io.flotilla.raft.host.Seams;
import io.flotilla.raft.wal.WalConfig;
import io.flotilla.shardctrler.service.ControllerConfig;
import io.flotilla.shardctrler.service.ControllerRole;
import io.flotilla.shardkv.DataRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A server as it runs in a process of its own: real disk, real ports, its own threads. */
final class RealNode implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final long TABLE_BYTES = 256L << 20;
  private static final long STEP_SECONDS_MAX = 30;

  private final CountDownLatch waiting = new CountDownLatch(1);
  private final CountDownLatch started = new CountDownLatch(1);
  private final RpcHandlers handlers = new RpcHandlers();
  private final NetworkLoop loop;
  private final List<ThreadEventLoop> diskLoops;
  private final GrpcRpc rpc;
  private final GrpcWire wire;
  private final GrpcServerHost port;
  private final Node node;

  /**
   * Starts node {@code id}, which then waits to be initialized.
   *
   * @param ports client ports of all nodes in id order; all are controllers
   */
  RealNode(int id, List<Integer> ports, Path directory) throws Exception {
    loop = new NetworkLoop("node" + id, Scratch.BROKEN);
    diskLoops = List.of(diskLoop(id, "log"), diskLoop(id, "files"), diskLoop(id, "reads"));
    rpc = new GrpcRpc(RpcLimits.DEFAULT, loop);
    wire = GrpcWire.open(HOST, 0, WireLimits.DEFAULT, loop, Scratch.BROKEN);
    port = new GrpcServerHost(HOST, ports.get(id - 1), RpcLimits.DEFAULT, loop);
    List<String> addresses = ports.stream().map(each -> HOST + ":" + each).toList();
    Seams seams =
        new Seams(
            loop,
            diskLoops.get(0),
            diskLoops.get(1),
            diskLoops.get(2),
            FileDisk.open(Files.createDirectories(directory)),
            rpc,
            handlers,
            wire,
            new SplittableRandom(id),
            Meter.NONE);
    NodeConfig config =
        new NodeConfig(
            id,
            addresses.get(id - 1),
            wire.address(),
            addresses,
            true,
            RaftConfig.DEFAULT,
            WalConfig.DEFAULT);
    node =
        new Node(
            seams,
            config,
            List.of(
                new ControllerRole(ControllerConfig.DEFAULT, Optional.empty()),
                new DataRole(TABLE_BYTES, System::currentTimeMillis)),
            new StartListener());
    node.start();
    await(waiting);
  }

  ByteString hello() throws Exception {
    return handlers.ask(InternalApi.Node.HELLO.name(), ByteString.EMPTY);
  }

  /** Initializes the node and opens its client port. */
  void bootstrap(ByteString init) throws Exception {
    handlers.ask(InternalApi.Node.INIT.name(), init);
    await(started);
    handlers.connect(port);
    port.open();
  }

  @Override
  public void close() {
    CountDownLatch stopped = new CountDownLatch(1);
    loop.execute(
        () -> {
          node.stop();
          stopped.countDown();
        });
    await(stopped);
    port.close();
    wire.close();
    rpc.close();
    diskLoops.forEach(ThreadEventLoop::close);
    loop.close();
  }

  private static ThreadEventLoop diskLoop(int id, String name) {
    return new ThreadEventLoop("node" + id + "-" + name, Scratch.BROKEN);
  }

  private static void await(CountDownLatch step) {
    if (!Scratch.made(() -> step.await(STEP_SECONDS_MAX, TimeUnit.SECONDS))) {
      throw new IllegalStateException("a node hangs");
    }
  }

  private final class StartListener extends FailFastListener {
    @Override
    public void waiting() {
      waiting.countDown();
    }

    @Override
    public void started() {
      started.countDown();
    }
  }
}
