package io.flotilla.deploy.bootstrap;

import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.bootstrap.BootstrapFailure.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Blocks the thread of a bootstrap. Unlike {@code join}, these waits end at an interrupt. */
public final class Waits {
  private Waits() {}

  /** The result of a client's call, or its {@link FlotillaException}. */
  public static <T> T answer(CompletableFuture<T> call) {
    try {
      return call.get();
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof FlotillaException known) {
        throw known;
      }
      throw new IllegalStateException(failure.getCause());
    } catch (InterruptedException stop) {
      throw interrupted();
    }
  }

  /** Sleeps between two polls. */
  public static void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException stop) {
      throw interrupted();
    }
  }

  private static BootstrapFailure interrupted() {
    Thread.currentThread().interrupt();
    return new BootstrapFailure(Kind.INTERRUPTED, "interrupted while waiting");
  }
}
