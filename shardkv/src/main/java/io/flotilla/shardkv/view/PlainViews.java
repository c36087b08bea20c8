package io.flotilla.shardkv.view;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.ClientSeams;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.MapWatch;
import io.flotilla.client.cut.Cuts;
import io.flotilla.client.cut.PinRequest;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.handoff.PendingWork;
import io.flotilla.client.request.Requests;
import io.flotilla.client.view.PinnedView;
import io.flotilla.client.view.Views;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.shardkv.service.Operations;
import io.flotilla.shardkv.service.TaskLimiter;
import io.flotilla.shardkv.service.message.ClientFailures;
import io.flotilla.v1.CountResponse;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.OpenViewResponse;
import io.flotilla.v1.ScanResponse;
import io.flotilla.v1.ViewGetRequest;
import io.flotilla.v1.ViewRequest;
import io.flotilla.v1.ViewResponse;
import io.flotilla.v1.ViewScanRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Serves views to plain gRPC callers. The name of a view says which nodes keep it, so this node
 * remembers nothing, and any other can serve the next call. Owned by the loop.
 */
public final class PlainViews {
  private static final String SERVICE = "flotilla.v1.Views/";

  /** Each read may hold one page and part of the next. */
  private static final int RUNNING_MAX = 16;

  private static final int WAITING_MAX = 1_024;

  /** For callers without a deadline. */
  private static final long TIMEOUT_NANOS_MAX = 30_000_000_000L;

  private final EventLoop loop;
  private final String cluster;
  private final Operations operations;
  private final PendingWork cuts;
  private final Views views;

  /** Starts the work for a call. It may throw a {@link FlotillaException}. */
  private interface Method {
    CompletableFuture<? extends MessageLite> start(Call call, long timeoutNanos)
        throws InvalidProtocolBufferException;
  }

  public PlainViews(NodeAccess node, ClientSeams seams, MapWatch maps, Operations operations) {
    List<String> self = List.of(node.config().clientAddress());
    this.loop = seams.loop();
    this.cluster = node.identity().cluster();
    this.operations = operations;
    this.cuts = new PendingWork(seams.loop());
    this.views = new Views(seams, self, new Cuts(seams, self, maps, cuts));
  }

  /** Binds the methods. Each has its own queue, so that long counts delay no other call. */
  public void bind(RpcServer server) {
    bind(server, "Open", this::open);
    bind(server, "Get", this::get);
    bind(server, "Scan", this::scan);
    bind(server, "Count", this::count);
    bind(server, "KeepAlive", (call, nanos) -> done(viewOf(call).keep(nanos)));
    bind(server, "Close", (call, nanos) -> done(viewOf(call).drop()));
  }

  /** Fails the calls that are under way. */
  public void stop() {
    cuts.close();
    views.abandon();
  }

  private CompletableFuture<OpenViewResponse> open(Call call, long timeoutNanos) {
    String user = call.access().number() == 0 ? "" : call.access().name();
    return views.open(
        new PinRequest(user, /* isBackup= */ false),
        timeoutNanos,
        opened -> {
          views.handOver(opened.view());
          return OpenViewResponse.newBuilder()
              .setView(opened.view().token())
              .setTimeMs(opened.cut().time().toEpochMilli())
              .setWatchToken(opened.cut().token().toString())
              .build();
        });
  }

  private CompletableFuture<GetResponse> get(Call call, long timeoutNanos)
      throws InvalidProtocolBufferException {
    ViewGetRequest request = ViewGetRequest.parseFrom(call.request());
    return resume(request.getView())
        .get(request.getGet().toBuilder().clearLevel().build(), timeoutNanos);
  }

  private CompletableFuture<ScanResponse> scan(Call call, long timeoutNanos)
      throws InvalidProtocolBufferException {
    ViewScanRequest request = ViewScanRequest.parseFrom(call.request());
    return resume(request.getView()).scan(request.getScan(), timeoutNanos);
  }

  private CompletableFuture<CountResponse> count(Call call, long timeoutNanos)
      throws InvalidProtocolBufferException {
    ViewScanRequest request = ViewScanRequest.parseFrom(call.request());
    return Futures.map(
        resume(request.getView()).count(request.getScan(), timeoutNanos),
        keys -> CountResponse.newBuilder().setCount(keys).build());
  }

  private static CompletableFuture<ViewResponse> done(CompletableFuture<?> work) {
    return Futures.map(work, any -> ViewResponse.getDefaultInstance());
  }

  private PinnedView viewOf(Call call) throws InvalidProtocolBufferException {
    return resume(ViewRequest.parseFrom(call.request()).getView());
  }

  private PinnedView resume(ByteString token) {
    if (operations.map().isEmpty()) {
      throw new FlotillaException(FlotillaException.Code.UNAVAILABLE, "this node has no map yet");
    }
    return views.resume(token, cluster, operations.map().get().shardCount());
  }

  private void bind(RpcServer server, String name, Method method) {
    TaskLimiter limiter = new TaskLimiter(loop, RUNNING_MAX, WAITING_MAX);
    new LoopServer(loop, server)
        .bind(
            SERVICE + name,
            (call, reply) -> {
              // The answer must arrive before the caller's deadline, because it names the cause.
              long nanos = Math.min(TIMEOUT_NANOS_MAX, call.remainingNanos()) / 8 * 7;
              long deadline = loop.nanoTime() + nanos;
              if (!limiter.add(over -> serve(start(method, call, deadline), reply, over))) {
                reply.fail(
                    new RpcFailure(RpcFailure.Code.BUSY, "too many calls wait on this node"));
              }
            });
  }

  private CompletableFuture<? extends MessageLite> start(Method method, Call call, long deadline) {
    try {
      return method.start(call, deadline - loop.nanoTime());
    } catch (InvalidProtocolBufferException malformed) {
      return CompletableFuture.failedFuture(Requests.invalid("malformed request"));
    } catch (FlotillaException refused) {
      return CompletableFuture.failedFuture(refused);
    }
  }

  private void serve(CompletableFuture<? extends MessageLite> work, RpcReply reply, Runnable over) {
    reply.onCancelled(() -> loop.execute(() -> work.cancel(false)));
    var unused =
        work.whenComplete(
            (response, failure) -> {
              if (response == null) {
                reply.fail(ClientFailures.ofRead(failure));
              } else if (reply.memory().hasRoom(response.getSerializedSize())) {
                reply.answer(response.toByteString());
              } else {
                reply.fail(CallerMemory.FULL);
              }
              loop.execute(over);
            });
  }
}
