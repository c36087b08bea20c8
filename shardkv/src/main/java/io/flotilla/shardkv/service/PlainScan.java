package io.flotilla.shardkv.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.check.Check;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.concurrent.CompletableFuture;

/** Serves unary scans over the whole cluster, using this node's own client. */
final class PlainScan {
  /** Each scan may hold one page and part of the next. */
  private static final int RUNNING_MAX = 16;

  private static final int WAITING_MAX = 1_024;

  private final EventLoop loop;
  private final FlotillaClient client;
  private final TaskLimiter limiter;

  PlainScan(EventLoop loop, FlotillaClient client) {
    this.loop = loop;
    this.client = client;
    this.limiter = new TaskLimiter(loop, RUNNING_MAX, WAITING_MAX);
  }

  void bind(RpcServer server) {
    server.bind("flotilla.v1.Kv/Scan", (call, reply) -> loop.execute(() -> scan(call, reply)));
  }

  private void scan(Call call, RpcReply reply) {
    try {
      ScanRequest request = ScanRequest.parseFrom(call.request());
      if (!limiter.add(over -> begin(request, reply, over))) {
        fail(reply, RpcFailure.Code.BUSY, "too many scans wait on this node");
      }
    } catch (InvalidProtocolBufferException malformed) {
      fail(reply, RpcFailure.Code.INVALID_ARGUMENT, "malformed request");
    }
  }

  private void begin(ScanRequest request, RpcReply reply, Runnable over) {
    CompletableFuture<ScanResponse> page = client.scan(request);
    reply.onCancelled(() -> page.cancel(false));
    CompletableFuture<Void> answered =
        page.handle(
            (rows, failure) -> {
              if (rows != null) {
                reply.answer(rows.toByteString());
              } else {
                reply.fail(failureOf(failure));
              }
              loop.execute(over);
              return null;
            });
    Check.that(!answered.isCompletedExceptionally(), "an answer that cannot be sent");
  }

  private static void fail(RpcReply reply, RpcFailure.Code code, String why) {
    reply.fail(new RpcFailure(code, why));
  }

  private static RpcFailure failureOf(Throwable failure) {
    RpcFailure.Code code = RpcFailure.Code.UNAVAILABLE;
    if (failure instanceof FlotillaException refused) {
      code =
          switch (refused.code()) {
            case INVALID_ARGUMENT -> RpcFailure.Code.INVALID_ARGUMENT;
            case BUSY -> RpcFailure.Code.BUSY;
            default -> RpcFailure.Code.UNAVAILABLE;
          };
    }
    return new RpcFailure(code, String.valueOf(failure.getMessage()));
  }
}
