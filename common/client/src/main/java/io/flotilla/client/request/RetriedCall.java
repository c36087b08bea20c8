package io.flotilla.client.request;

import io.flotilla.base.call.Retry;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import java.util.concurrent.CompletableFuture;

/** A rule of {@link Retry} that ends a future of the client. Owned by the loop. */
public abstract class RetriedCall<R, T> implements Retry.Rule<R> {
  protected final CompletableFuture<T> result;

  protected RetriedCall(CompletableFuture<T> result) {
    this.result = result;
  }

  @Override
  public final boolean isOver() {
    return result.isDone();
  }

  @Override
  public final void failed(RpcFailure failure) {
    Code code =
        switch (failure.code()) {
          case INVALID_ARGUMENT -> Code.INVALID_ARGUMENT;
          case UNAUTHENTICATED -> Code.UNAUTHENTICATED;
          case PERMISSION_DENIED -> Code.PERMISSION_DENIED;
          case TOO_OLD -> Code.TOO_OLD;
          case BUSY -> Code.BUSY;
          case NO_ANSWER, UNKNOWN_OUTCOME -> Code.UNKNOWN_OUTCOME;
          default -> Code.UNAVAILABLE;
        };
    fail(code, failure.message());
  }

  protected final Retry.Next complete(T value) {
    result.complete(value);
    return Retry.Next.STOP;
  }

  protected final Retry.Next fail(Code code, String message) {
    result.completeExceptionally(new FlotillaException(code, message));
    return Retry.Next.STOP;
  }
}
