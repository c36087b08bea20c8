package io.flotilla.shardkv.service.endpoint;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.shardkv.service.Operations;
import io.flotilla.shardkv.service.message.ClientFailures;
import io.flotilla.shardkv.service.message.Refusals;
import io.flotilla.shardkv.service.message.TransactionIntake;
import io.flotilla.v1.TransactRequest;
import io.flotilla.v1.TransactResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Serves unary transactions. This node's own client coordinates them, with its own sessions for the
 * tries. Owned by the loop.
 */
final class PlainTransact {
  /** The limit also for callers without a deadline. */
  private static final long CALL_NANOS_MAX = 30_000_000_000L;

  /** Each transaction may hold 1 MiB of writes and 1 MiB of reads. */
  private static final int RUNNING_MAX = 256;

  private final EventLoop loop;
  private final FlotillaClient client;
  private final Operations operations;
  private int running;

  PlainTransact(EventLoop loop, FlotillaClient client, Operations operations) {
    this.loop = loop;
    this.client = client;
    this.operations = operations;
  }

  void bind(RpcServer server) {
    new LoopServer(loop, server).bind("flotilla.v1.Kv/Transact", this::transact);
  }

  private void transact(Call call, RpcReply reply) throws InvalidProtocolBufferException {
    TransactRequest request = TransactRequest.parseFrom(call.request());
    int level = TransactionIntake.levelOf(request);
    if (operations.level() < level) {
      reply.fail(UnaryCalls.failure(Refusals.unsupported(level, operations.level()).getRefusal()));
    } else if (running >= RUNNING_MAX) {
      reply.fail(new RpcFailure(RpcFailure.Code.BUSY, "too many transactions run on this node"));
    } else {
      run(request, Math.max(1, Math.min(call.remainingNanos(), CALL_NANOS_MAX)), reply);
    }
  }

  private void run(TransactRequest request, long nanos, RpcReply reply) {
    running++;
    CompletableFuture<TransactionResult> outcome =
        client.withDeadline(Duration.ofNanos(nanos)).transact(new Transaction(request));
    reply.onCancelled(() -> outcome.cancel(false));
    var unused =
        outcome.whenComplete(
            (result, failure) -> {
              loop.execute(() -> running--);
              if (result == null) {
                reply.fail(ClientFailures.ofWrite(failure));
              } else {
                reply.answer(
                    TransactResponse.newBuilder()
                        .setSucceeded(result.succeeded())
                        .addAllRows(result.rows())
                        .build()
                        .toByteString());
              }
            });
  }
}
