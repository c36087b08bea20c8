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
import io.flotilla.client.request.PublicApi.Kv;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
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
    Unary<?> unary = Unary.of(request);
    rpc.ask(
        ClusterNode.clientAddress(1 + random.nextInt(nodes)),
        unary.method.name(),
        unary.request.toByteString(),
        TIMEOUT_NANOS,
        RpcReply.of(
            response -> heard.complete(unary.outcome(request.getRequestCase(), response)),
            failure -> heard.completeExceptionally(failed(failure))));
    return heard;
  }

  /** Has a random node run {@code transaction}. */
  CompletableFuture<TransactionResult> transact(Transaction transaction) {
    CompletableFuture<TransactionResult> heard = new CompletableFuture<>();
    Caller.direct(rpc)
        .ask(
            ClusterNode.clientAddress(1 + random.nextInt(nodes)),
            Kv.TRANSACT,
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

  private record Unary<R extends MessageLite>(
      Method<?, R> method, MessageLite request, Function<R, Outcome.Builder> toOutcome) {
    static Unary<?> of(Operation.Builder asked) {
      Outcome.Builder outcome = Outcome.newBuilder();
      return switch (asked.getRequestCase()) {
        case GET -> new Unary<>(Kv.GET, asked.getGet(), outcome::setGet);
        case PUT -> new Unary<>(Kv.PUT, asked.getPut(), outcome::setPut);
        case APPEND -> new Unary<>(Kv.APPEND, asked.getAppend(), outcome::setAppend);
        case DELETE -> new Unary<>(Kv.DELETE, asked.getDelete(), outcome::setDelete);
        case COMPARE_AND_SET ->
            new Unary<>(Kv.COMPARE_AND_SET, asked.getCompareAndSet(), outcome::setCompareAndSet);
        case PUT_IF_VERSION ->
            new Unary<>(Kv.PUT_IF_VERSION, asked.getPutIfVersion(), outcome::setPutIfVersion);
        case SCAN -> new Unary<>(Kv.SCAN, asked.getScan(), outcome::setScan);
        default -> throw new AssertionError("a request without a unary method");
      };
    }

    Outcome outcome(Operation.RequestCase kind, ByteString response) {
      try {
        return toOutcome.apply(method.responses().parseFrom(response)).build();
      } catch (InvalidProtocolBufferException malformed) {
        throw new AssertionError("malformed response to " + kind, malformed);
      }
    }
  }
}
