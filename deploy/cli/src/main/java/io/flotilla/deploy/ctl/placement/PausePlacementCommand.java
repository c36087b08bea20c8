package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.NestedCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.PlacementText;
import io.flotilla.v1.SteerPlacementRequest;
import picocli.CommandLine.Command;

/** Holds all changes of the placement that are not repairs. */
@Command(
    name = "pause",
    header = "Pause rebalancing and drains.",
    description =
        "Pause rebalancing, drains and changes of the replication factor. Repairs continue,"
            + " and nodes that are full, slow or shutting down still hand over their work.")
final class PausePlacementCommand extends NestedCommand {
  PausePlacementCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected void change(AdminClient admin) {
    await(admin.steerPlacement(SteerPlacementRequest.newBuilder().setPaused(true).build()));
    shell().out().println(PlacementText.headline(await(admin.placement())));
  }
}
