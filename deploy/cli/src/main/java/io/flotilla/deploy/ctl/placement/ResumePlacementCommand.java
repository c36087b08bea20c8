package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.NestedCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.PlacementText;
import io.flotilla.v1.SteerPlacementRequest;
import picocli.CommandLine.Command;

/** Ends a pause of the placement. */
@Command(name = "resume", description = "Resume rebalancing and drains after a pause.")
final class ResumePlacementCommand extends NestedCommand {
  ResumePlacementCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected void change(AdminClient admin) {
    await(admin.steerPlacement(SteerPlacementRequest.newBuilder().setPaused(false).build()));
    shell().out().println(PlacementText.headline(await(admin.placement())));
  }
}
