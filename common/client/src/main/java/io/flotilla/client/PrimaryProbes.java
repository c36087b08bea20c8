package io.flotilla.client;

import io.flotilla.client.cut.PinRequest;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.handoff.GuardedLoop;
import io.flotilla.client.view.Views;
import io.flotilla.v1.LookRequest;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.concurrent.CompletableFuture;

/**
 * An old primary still serves views and watches. So a client that follows probes before each view,
 * and when a poll hints at a successor. A probe is a read of no key, which needs no right, and
 * which a cluster with a successor refuses.
 */
final class PrimaryProbes {

  private PrimaryProbes() {}

  /** Completes when the cluster in use has shown that it has no successor. Any thread. */
  static CompletableFuture<Outcome> send(ClientCore core, CallOptions options) {
    Operation.Builder look = Operation.newBuilder().setLook(LookRequest.getDefaultInstance());
    return core.keys.call(options.forParts(), 0, () -> look, outcome -> outcome);
  }

  /** Opens a view after a probe, within one deadline. Any thread. */
  static CompletableFuture<Views.Opened> openView(
      ClientCore core, PinRequest pins, CallOptions options) {
    long dueNanos = core.seams.loop().nanoTime() + options.deadlineNanos();
    CompletableFuture<Views.Opened> result =
        GuardedLoop.newRead(core.seams.loop(), options.deadlineNanos());
    Futures.whenDone(
        core.seams.loop(),
        send(core, options),
        (outcome, failure) -> {
          // The view explains a lasting failure better.
          if (failure != null
              && Futures.causeOf(failure) instanceof FlotillaException known
              && known.isTransient()) {
            result.completeExceptionally(known);
            return;
          }
          long leftNanos = Math.max(1, dueNanos - core.seams.loop().nanoTime());
          CompletableFuture<Views.Opened> open = core.views.open(pins, leftNanos, opened -> opened);
          Futures.onCancel(result, () -> open.cancel(false));
          Futures.forward(
              open,
              result,
              opened -> opened,
              Runnable::run,
              opened -> new ClientView(core, options, opened).close());
        });
    return result;
  }
}
