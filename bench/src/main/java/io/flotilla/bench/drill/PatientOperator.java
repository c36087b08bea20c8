package io.flotilla.bench.drill;

import io.flotilla.client.AdminClient;
import io.flotilla.client.FlotillaException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Makes admin calls with retries, and waits as long as the cluster makes progress. The cluster may
 * be busy or briefly without a leader. One thread; blocks.
 */
public final class PatientOperator {
  private static final long POLL_MILLIS = 50;

  /** An election on a starved machine takes tens of seconds, and nothing moves meanwhile. */
  private static final long STANDSTILL_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

  private final AdminClient admin;

  public PatientOperator(AdminClient admin) {
    this.admin = admin;
  }

  /** Retries a call for up to two minutes. The call must be idempotent. */
  public <T> T ask(Function<AdminClient, CompletableFuture<T>> question) {
    long begunNanos = System.nanoTime();
    while (true) {
      try {
        return question.apply(admin).join();
      } catch (CompletionException failure) {
        boolean isTransient =
            failure.getCause() instanceof FlotillaException known
                && known.code() != FlotillaException.Code.INVALID_ARGUMENT;
        if (!isTransient || System.nanoTime() - begunNanos > STANDSTILL_NANOS_MAX) {
          throw failure;
        }
        sleep();
      }
    }
  }

  /**
   * Waits until {@code isSo} is true, or no move has made progress for two minutes.
   *
   * @return a description of the stalled work; empty if {@code isSo} became true
   */
  public Optional<String> until(BooleanSupplier isSo) {
    Standstill standstill = new Standstill(System.nanoTime());
    while (!isSo.getAsBoolean()) {
      standstill.saw(ask(asked -> asked.moves(false)), System.nanoTime());
      if (standstill.nanos(System.nanoTime()) > STANDSTILL_NANOS_MAX) {
        return Optional.of(standstill.text());
      }
      sleep();
    }
    return Optional.empty();
  }

  private static void sleep() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the cluster", stop);
    }
  }
}
