package io.flotilla.deploy.data;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Renews a lease again and again, also through an outage: only the cluster knows when it ends. */
final class LeaseKeepAlive {
  /** The longest pause after a failure. The lease may be near its end by then. */
  private static final Duration RETRY_PAUSE_MAX = Duration.ofMillis(250);

  private LeaseKeepAlive() {}

  /**
   * Returns false when the lease is gone, and true when {@code pause} ends the renewals.
   *
   * @param pause waits, and returns whether to go on
   */
  static boolean repeat(
      Supplier<CompletableFuture<Boolean>> renew,
      Duration every,
      Predicate<Duration> pause,
      Shell shell) {
    Duration retry = every.compareTo(RETRY_PAUSE_MAX) < 0 ? every : RETRY_PAUSE_MAX;
    boolean isFailing = false;
    do {
      try {
        if (!Await.end(renew.get())) {
          return false;
        }
        if (isFailing) {
          shell.say("the lease is renewed again");
        }
        isFailing = false;
      } catch (FlotillaException failure) {
        int exit = Exit.of(failure.code());
        if (exit != Exit.UNAVAILABLE && exit != Exit.UNKNOWN) {
          throw failure;
        }
        if (!isFailing) {
          shell.warn(
              "the lease may expire, because renewals fail: "
                  + Reasons.of(failure)
                  + "; still trying");
        }
        isFailing = true;
      }
    } while (pause.test(isFailing ? retry : every));
    return true;
  }
}
