package io.flotilla.deploy.data;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.LeaseResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Renews a lease again and again. Its owner cannot tell an outage, which prolongs the lease, from a
 * dead link, which does not. So the renewals end when the TTL has passed since the last one that
 * succeeded was sent.
 */
final class LeaseKeepAlive {
  /** The longest pause after a failure. The lease may be near its end by then. */
  private static final Duration RETRY_PAUSE_MAX = Duration.ofMillis(250);

  private LeaseKeepAlive() {}

  /**
   * Returns false when the lease is gone, and true when {@code pause} ends the renewals.
   *
   * @param renew gets the time that the lease surely has left, if that is known
   * @param pause waits, and returns whether to go on
   */
  static boolean repeat(
      Function<Optional<Duration>, CompletableFuture<LeaseResponse>> renew,
      Duration every,
      Predicate<Duration> pause,
      LongSupplier nanoTime,
      Shell shell) {
    Duration retry = every.compareTo(RETRY_PAUSE_MAX) < 0 ? every : RETRY_PAUSE_MAX;
    long sureUntilNanos = nanoTime.getAsLong();
    boolean isFailing = false;
    do {
      long sentNanos = nanoTime.getAsLong();
      try {
        Optional<Duration> left =
            Optional.of(sureUntilNanos - sentNanos).filter(it -> it > 0).map(Duration::ofNanos);
        LeaseResponse renewed = Await.end(renew.apply(left));
        if (renewed.getId() == 0) {
          return false;
        }
        sureUntilNanos = sentNanos + TimeUnit.MILLISECONDS.toNanos(renewed.getTtlMs());
        if (isFailing) {
          shell.say("the lease is renewed again");
        }
        isFailing = false;
      } catch (FlotillaException failure) {
        requireHope(failure, sureUntilNanos - nanoTime.getAsLong() - retry.toNanos());
        if (!isFailing) {
          shell.say("a renewal has failed: %s; still trying", Reasons.of(failure));
        }
        isFailing = true;
      }
    } while (pause.test(isFailing ? retry : every));
    return true;
  }

  private static void requireHope(FlotillaException failure, long leftNanos) {
    int exit = Exit.of(failure.code());
    if (exit != Exit.UNAVAILABLE && exit != Exit.UNKNOWN) {
      throw failure;
    }
    if (leftNanos <= 0) {
      throw CommandFailure.of(
          Exit.UNKNOWN,
          "the lease may have expired, because it could not be renewed in time: %s",
          Reasons.of(failure));
    }
  }
}
