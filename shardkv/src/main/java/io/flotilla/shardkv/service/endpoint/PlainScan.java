package io.flotilla.shardkv.service.endpoint;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.flotilla.base.check.Check;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.shardkv.service.TaskLimiter;
import io.flotilla.shardkv.service.message.ClientFailures;
import io.flotilla.shardkv.service.message.Intake;
import io.flotilla.v1.CountResponse;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Serves unary scans and counts over the whole cluster, using this node's own client. */
final class PlainScan {
  /** Each scan may hold one page and part of the next. */
  private static final int RUNNING_MAX = 16;

  private static final int WAITING_MAX = 1_024;

  private final EventLoop loop;
  private final FlotillaClient client;
  private final TaskLimiter scans;

  /** Counts can run for minutes, so they must not take the slots of scans. */
  private final TaskLimiter counts;

  PlainScan(EventLoop loop, FlotillaClient client) {
    this.loop = loop;
    this.client = client;
    this.scans = new TaskLimiter(loop, RUNNING_MAX, WAITING_MAX);
    this.counts = new TaskLimiter(loop, RUNNING_MAX, WAITING_MAX);
  }

  void bind(RpcServer server) {
    server.bind(
        "flotilla.v1.Kv/Scan",
        (call, reply) -> loop.execute(() -> enqueue(scans, call, reply, this::scan)));
    server.bind(
        "flotilla.v1.Kv/Count",
        (call, reply) -> loop.execute(() -> enqueue(counts, call, reply, this::count)));
  }

  private CompletableFuture<ScanResponse> scan(ScanRequest request, Call call, RpcReply reply) {
    CompletableFuture<ScanResponse> page = client.scan(request);
    reply.onCancelled(() -> page.cancel(false));
    return page;
  }

  /** A count may take much longer than a page, so it gets all of its caller's time. */
  private CompletableFuture<CountResponse> count(ScanRequest request, Call call, RpcReply reply) {
    Duration deadline = Duration.ofNanos(Math.max(1, Intake.deadline(0, call.remainingNanos())));
    CompletableFuture<Long> count = client.withDeadline(deadline).count(new Range(request));
    reply.onCancelled(() -> count.cancel(false));
    return count.thenApply(keys -> CountResponse.newBuilder().setCount(keys).build());
  }

  private interface Read {
    CompletableFuture<? extends MessageLite> start(ScanRequest request, Call call, RpcReply reply);
  }

  private void enqueue(TaskLimiter limiter, Call call, RpcReply reply, Read read) {
    try {
      ScanRequest request = ScanRequest.parseFrom(call.request());
      if (!limiter.add(over -> answer(read.start(request, call, reply), reply, over))) {
        fail(reply, RpcFailure.Code.BUSY, "too many scans or counts wait on this node");
      }
    } catch (InvalidProtocolBufferException malformed) {
      fail(reply, RpcFailure.Code.INVALID_ARGUMENT, "malformed request");
    }
  }

  private void answer(
      CompletableFuture<? extends MessageLite> page, RpcReply reply, Runnable over) {
    CompletableFuture<Void> answered =
        page.handle(
            (rows, failure) -> {
              if (rows == null) {
                reply.fail(ClientFailures.ofRead(failure));
              } else if (reply.memory().hasRoom(rows.getSerializedSize())) {
                reply.answer(rows.toByteString());
              } else {
                reply.fail(CallerMemory.FULL);
              }
              loop.execute(over);
              return null;
            });
    Check.that(!answered.isCompletedExceptionally(), "an answer that cannot be sent");
  }

  private static void fail(RpcReply reply, RpcFailure.Code code, String why) {
    reply.fail(new RpcFailure(code, why));
  }
}
