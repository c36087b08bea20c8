package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.PlacementText;
import io.flotilla.v1.ChangeResponse;
import io.flotilla.v1.ResizeRequest;
import java.io.IOException;
import picocli.CommandLine.Option;

/** The option of the commands that resize the cluster, and can show their plan instead. */
final class DryRunOption {
  @Option(
      names = "--dry-run",
      description = "Show the planned steps and the bytes to copy, and change nothing.")
  private boolean isGiven;

  /** With the option, prints the plan of {@code request} and returns true. */
  boolean previews(ResizeRequest request, AdminClient admin, Shell shell) throws IOException {
    if (isGiven) {
      ChangeResponse response =
          Await.end(admin.resize(request.toBuilder().setDryRun(true).build()));
      response.getWarningsList().forEach(line -> shell.say("warning: %s", line));
      PlacementText.printPreview(shell.out(), response.getPreview());
    }
    return isGiven;
  }
}
