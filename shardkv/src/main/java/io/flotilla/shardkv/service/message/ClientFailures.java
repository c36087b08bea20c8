package io.flotilla.shardkv.service.message;

import com.google.protobuf.MessageLite;
import io.flotilla.base.call.Reply;
import io.flotilla.base.check.Check;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.handoff.Futures;
import java.util.concurrent.CompletableFuture;

/** Converts a failure of the node's own client for the plain gRPC caller that it worked for. */
public final class ClientFailures {
  private ClientFailures() {}

  /** A failed read had no effect, whatever its cause. */
  public static RpcFailure ofRead(Throwable thrown) {
    return of(thrown, RpcFailure.Code.UNAVAILABLE);
  }

  /** A failed write may have had an effect, unless its code rules that out. */
  public static RpcFailure ofWrite(Throwable thrown) {
    return of(thrown, RpcFailure.Code.UNKNOWN_OUTCOME);
  }

  private static RpcFailure of(Throwable thrown, RpcFailure.Code otherwise) {
    Throwable failure = Futures.causeOf(thrown);
    RpcFailure.Code code = otherwise;
    if (failure instanceof FlotillaException refused) {
      code =
          switch (refused.code()) {
            case INVALID_ARGUMENT -> RpcFailure.Code.INVALID_ARGUMENT;
            case LEASE_EXPIRED -> RpcFailure.Code.LEASE_EXPIRED;
            case BUSY -> RpcFailure.Code.BUSY;
            case NO_SPACE -> RpcFailure.Code.NO_SPACE;
            case RESERVED -> RpcFailure.Code.RESERVED;
            case TOO_OLD -> RpcFailure.Code.TOO_OLD;
            case FUTURE_VERSION -> RpcFailure.Code.FUTURE_VERSION;
            case UNSUPPORTED -> RpcFailure.Code.UNIMPLEMENTED;
            case UNAVAILABLE -> RpcFailure.Code.UNAVAILABLE;
            // The end of the node's own session is no reason for the caller to stop.
            case SESSION_EXPIRED ->
                TransactionLimits.ID_EXPIRED.equals(refused.getMessage())
                    ? RpcFailure.Code.SESSION_EXPIRED
                    : RpcFailure.Code.UNAVAILABLE;
            default -> otherwise;
          };
    }
    return new RpcFailure(code, String.valueOf(failure.getMessage()));
  }

  /** Answers with the result or the failure of a read, and then runs {@code over}. */
  public static <R extends MessageLite> void answerRead(
      CompletableFuture<R> read, Reply<R> reply, Runnable over) {
    CompletableFuture<Void> answered =
        read.handle((response, failure) -> {
          if (response == null) {
            reply.fail(ofRead(failure));
          } else {
            reply.answerIfRoom(response);
          }
          over.run();
          return null;
        });
    Check.that(!answered.isCompletedExceptionally(), "a response that cannot be sent");
  }
}
