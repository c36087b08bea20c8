package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.NestedCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.PlacementText;
import io.flotilla.v1.SetPlacementRequest;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Turns automatic placement on. */
@Command(
    name = "enable",
    header = "Turn automatic placement on.",
    description =
        "Turn automatic placement on, also for groups and leaders that were placed by hand.")
final class EnablePlacementCommand extends NestedCommand {
  @Option(
      names = "--replicas",
      paramLabel = "R",
      description = "Replicas of a group (default: unchanged, or those of the smallest group).")
  private Optional<Integer> replicas = Optional.empty();

  EnablePlacementCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected void change(AdminClient admin) {
    replicas.ifPresent(count -> CommandFailure.requirePositive("--replicas", count));
    await(
        admin.setPlacement(
            SetPlacementRequest.newBuilder()
                .setEnabled(true)
                .setReplicas(replicas.orElse(0))
                .build()));
    shell().out().println(PlacementText.headline(await(admin.placement())));
  }
}
