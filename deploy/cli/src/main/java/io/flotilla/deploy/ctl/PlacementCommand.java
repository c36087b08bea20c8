package io.flotilla.deploy.ctl;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.PlacementText;
import io.flotilla.v1.PlacementResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the placement and its plan. */
@Command(
    name = "placement",
    description =
        "Show how replicas and leaders are spread, with warnings and the planned steps. Changes nothing.")
final class PlacementCommand extends ListingCommand {
  private static final long POLL_MILLIS = 500;
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(15);

  @Option(
      names = "--wait",
      description = "Return when the placement is balanced; there is no time limit.")
  private boolean wait;

  PlacementCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    PlacementResponse placement = awaitController(client.admin().placement());
    long reportedNanos = System.nanoTime();
    while (wait && !placement.getBalanced()) {
      if (!placement.getEnabled() || placement.getPausedByCount() > 0) {
        throw CommandFailure.of(Exit.NO, "%s", PlacementText.headline(placement));
      }
      if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
        reportedNanos = System.nanoTime();
        shell().say("still waiting: %s", PlacementText.remaining(placement));
      }
      placement = poll(client).orElse(placement);
    }
    if (isJson()) {
      PlacementText.printJson(shell().out(), placement);
    } else {
      PlacementText.print(shell().out(), placement);
    }
    return Exit.DONE;
  }

  /** An election in the controller is no reason to stop waiting. */
  private Optional<PlacementResponse> poll(FlotillaClient client) {
    Await.pause(POLL_MILLIS);
    try {
      return Optional.of(await(client.admin().placement()));
    } catch (FlotillaException failure) {
      shell().say("still waiting: %s", Reasons.of(failure));
      return Optional.empty();
    }
  }
}
