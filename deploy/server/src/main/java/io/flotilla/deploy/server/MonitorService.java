package io.flotilla.deploy.server;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.flotilla.base.Meter;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.deploy.events.Event.Kind;
import io.flotilla.deploy.events.EventLog;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.monitor.BundleFiles;
import io.flotilla.internal.v1.BackupTakenRequest;
import io.flotilla.internal.v1.BackupTakenResponse;
import io.flotilla.internal.v1.BundleFileRequest;
import io.flotilla.internal.v1.BundleFileResponse;
import io.flotilla.internal.v1.EventsResponse;
import io.flotilla.internal.v1.HealthRequest;
import io.flotilla.internal.v1.NodeHealth;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongFunction;

/** Answers the Monitor service of the client port, also before the node belongs to a cluster. */
final class MonitorService implements AutoCloseable {
  private static final int WAITING_MAX = 64;

  private final ExecutorService workers = Workers.bounded("flotilla-monitor", 2, WAITING_MAX);

  private interface Work {
    MessageLite answer(Call call) throws IOException;
  }

  /**
   * @param health is called on {@code loop} with the caller's map version
   */
  void bind(
      RpcServer server,
      EventLoop loop,
      LongFunction<NodeHealth> health,
      EventLog events,
      BundleFiles files,
      Meter meter) {
    new LoopServer(loop, server)
        .bind(
            MonitorClient.HEALTH,
            (call, reply) ->
                reply.answer(
                    health
                        .apply(HealthRequest.parseFrom(call.request()).getKnownMapVersion())
                        .toByteString()));
    server.bind(
        MonitorClient.EVENTS,
        offLoop(call -> EventsResponse.newBuilder().addAllLines(events.lines()).build()));
    server.bind(
        MonitorClient.BACKUP_TAKEN,
        offLoop(
            call -> {
              long cutMillis = BackupTakenRequest.parseFrom(call.request()).getArchivedCutMs();
              if (cutMillis == 0) {
                meter.gauge("flotilla_backup_timestamp_seconds", System.currentTimeMillis() / 1e3);
                events.info(Kind.CLUSTER, "a backup was taken");
              } else {
                meter.gauge("flotilla_backup_archive_timestamp_seconds", cutMillis / 1e3);
              }
              return BackupTakenResponse.getDefaultInstance();
            }));
    server.bind(
        MonitorClient.BUNDLE_FILE,
        offLoop(
            call ->
                BundleFileResponse.newBuilder()
                    .setContent(files.read(BundleFileRequest.parseFrom(call.request()).getName()))
                    .build()));
  }

  @Override
  public void close() {
    workers.shutdownNow();
  }

  private RpcHandler offLoop(Work work) {
    return (call, reply) -> {
      try {
        workers.execute(() -> serve(work, call, reply));
      } catch (RejectedExecutionException full) {
        reply.fail(new RpcFailure(RpcFailure.Code.BUSY, "too many diagnostic requests"));
      }
    };
  }

  private static void serve(Work work, Call call, RpcReply reply) {
    try {
      reply.answer(work.answer(call).toByteString());
    } catch (InvalidProtocolBufferException malformed) {
      reply.fail(new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, "malformed request"));
    } catch (IOException unreadable) {
      reply.fail(new RpcFailure(RpcFailure.Code.UNAVAILABLE, unreadable.toString()));
    }
  }
}
