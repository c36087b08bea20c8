package io.flotilla.deploy.playground;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Waits for starting servers, which can be slow on a busy machine. Reports progress, and fails when
 * a server exits. One thread.
 */
final class StartWait {
  /** The timeout of one startup step. On a starved machine some take a minute. */
  private static final long STEP_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

  private static final long TELL_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long POLL_MILLIS = 25;

  private final Servers servers;
  private final List<Integer> nodes;
  private final Consumer<String> progress;
  private final long startNanos = System.nanoTime();
  private long toldNanos = startNanos;

  /**
   * @param nodes the nodes that must stay alive
   * @param progress receives a line every ten seconds
   */
  StartWait(Servers servers, List<Integer> nodes, Consumer<String> progress) {
    this.servers = servers;
    this.nodes = nodes;
    this.progress = progress;
  }

  /**
   * Returns when {@code isSo} is true. A failed client call counts as false.
   *
   * @throws CommandFailure if a server has exited or the step times out
   */
  void until(String what, BooleanSupplier isSo) {
    String last = "";
    long stepNanos = System.nanoTime();
    while (System.nanoTime() - stepNanos < STEP_NANOS_MAX) {
      nodes.forEach(this::requireAlive);
      try {
        if (isSo.getAsBoolean()) {
          return;
        }
        last = "";
      } catch (FlotillaException notYet) {
        last = reasonToWait(notYet);
      } catch (CompletionException notYet) {
        if (!(notYet.getCause() instanceof FlotillaException failure)) {
          throw notYet;
        }
        last = reasonToWait(failure);
      }
      tell(what + last);
      Await.pause(POLL_MILLIS);
    }
    throw CommandFailure.of(Exit.UNAVAILABLE, "waited for 10 minutes until %s%s", what, last);
  }

  /** Waiting does not help a user without rights. */
  private static String reasonToWait(FlotillaException failure) {
    if (failure.isDenial()) {
      throw failure;
    }
    return " (" + Reasons.of(failure) + ")";
  }

  private void tell(String what) {
    long now = System.nanoTime();
    if (now - toldNanos >= TELL_NANOS) {
      toldNanos = now;
      progress.accept(
          String.format(
              Locale.ROOT, "waiting for %d s until %s", (now - startNanos) / 1_000_000_000L, what));
    }
  }

  private void requireAlive(int node) {
    String end = servers.endOf(node);
    if (!end.isEmpty()) {
      throw CommandFailure.of(Exit.USAGE, "%s", end);
    }
  }
}
