package io.flotilla.bench.simulation.workload;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.flotilla.base.call.Caller;
import io.flotilla.base.call.Method;
import io.flotilla.base.check.Check;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.request.PublicApi;
import io.flotilla.v1.AppendResponse;
import io.flotilla.v1.CompareAndSetResponse;
import io.flotilla.v1.DeleteResponse;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.PutIfVersionResponse;
import io.flotilla.v1.PutResponse;
import io.flotilla.v1.ScanResponse;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Sends each request as a unary call to a random node. */
final class UnaryTransport implements PlainApi.Transport {
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  private final Rpc rpc;
  private final int nodes;
  private final RandomGenerator random;

  /** Calls nodes 1 to {@code nodes} through {@code rpc}. */
  UnaryTransport(Rpc rpc, int nodes, RandomGenerator random) {
    this.rpc = rpc;
    this.nodes = nodes;
    this.random = random;
  }

  @Override
  public CompletableFuture<Outcome> ask(ByteString key, Operation.Builder request) {
    CompletableFuture<Outcome> heard = new CompletableFuture<>();
    Unary unary = Unary.of(request);
    rpc.ask(
        ClusterNode.clientAddress(1 + random.nextInt(nodes)),
        unary.method.name(),
        unary.request.toByteString(),
        TIMEOUT_NANOS,
        RpcReply.of(
            response -> heard.complete(outcome(request.getRequestCase(), response)),
            failure -> heard.completeExceptionally(failed(failure))));
    return heard;
  }

  /** Has a random node run {@code transaction}. */
  CompletableFuture<TransactionResult> transact(Transaction transaction) {
    CompletableFuture<TransactionResult> heard = new CompletableFuture<>();
    Caller.direct(rpc)
        .ask(
            ClusterNode.clientAddress(1 + random.nextInt(nodes)),
            PublicApi.Kv.TRANSACT,
            transaction.request(),
            TIMEOUT_NANOS,
            response -> heard.complete(TransactionResult.of(response)),
            failure -> heard.completeExceptionally(failed(failure)));
    return heard;
  }

  private static FlotillaException failed(RpcFailure failure) {
    Check.that(failure.code() != RpcFailure.Code.INVALID_ARGUMENT, "%s", failure);
    return new FlotillaException(
        failure.isDefinite() ? Code.UNAVAILABLE : Code.UNKNOWN_OUTCOME, failure.message());
  }

  private record Unary(Method<?, ?> method, MessageLite request) {
    static Unary of(Operation.Builder asked) {
      return switch (asked.getRequestCase()) {
        case GET -> new Unary(PublicApi.Kv.GET, asked.getGet());
        case PUT -> new Unary(PublicApi.Kv.PUT, asked.getPut());
        case APPEND -> new Unary(PublicApi.Kv.APPEND, asked.getAppend());
        case DELETE -> new Unary(PublicApi.Kv.DELETE, asked.getDelete());
        case COMPARE_AND_SET -> new Unary(PublicApi.Kv.COMPARE_AND_SET, asked.getCompareAndSet());
        case PUT_IF_VERSION -> new Unary(PublicApi.Kv.PUT_IF_VERSION, asked.getPutIfVersion());
        case SCAN -> new Unary(PublicApi.Kv.SCAN, asked.getScan());
        default -> throw new AssertionError("a request without a unary method");
      };
    }
  }

  private static Outcome outcome(Operation.RequestCase method, ByteString response) {
    Outcome.Builder outcome = Outcome.newBuilder();
    try {
      switch (method) {
        case GET -> outcome.setGet(GetResponse.parseFrom(response));
        case PUT -> outcome.setPut(PutResponse.parseFrom(response));
        case APPEND -> outcome.setAppend(AppendResponse.parseFrom(response));
        case DELETE -> outcome.setDelete(DeleteResponse.parseFrom(response));
        case COMPARE_AND_SET -> outcome.setCompareAndSet(CompareAndSetResponse.parseFrom(response));
        case PUT_IF_VERSION -> outcome.setPutIfVersion(PutIfVersionResponse.parseFrom(response));
        case SCAN -> outcome.setScan(ScanResponse.parseFrom(response));
        default -> throw new AssertionError("a request without a unary method");
      }
      return outcome.build();
    } catch (InvalidProtocolBufferException malformed) {
      throw new AssertionError("malformed response to " + method, malformed);
    }
  }
}
