package io.flotilla.deploy.command;

import io.flotilla.client.FlotillaException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for client futures and rethrows their failures unwrapped. */
public final class Await {
  private Await() {}

  /** Waits without a time limit. */
  public static <T> T end(CompletableFuture<T> call) {
    return answer(call, Long.MAX_VALUE);
  }

  /** Waits at most {@code seconds} for a call that has its own deadline. */
  public static <T> T answer(CompletableFuture<T> call, long seconds) {
    try {
      return call.get(seconds, TimeUnit.SECONDS);
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof FlotillaException known) {
        throw known;
      }
      throw new IllegalStateException(failure.getCause());
    } catch (TimeoutException late) {
      throw CommandFailure.of(Exit.UNKNOWN, "the client did not return within its timeout");
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw CommandFailure.of(Exit.UNKNOWN, "interrupted");
    }
  }

  /** Sleeps between two polls. */
  public static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw CommandFailure.of(Exit.UNKNOWN, "interrupted while waiting; what has begun continues");
    }
  }
}
