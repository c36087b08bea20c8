package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Confirmation;
import io.flotilla.deploy.command.NestedCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.WaitOption;
import io.flotilla.v1.ResizeRequest;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lowers the replication factor, and has the surplus replicas removed. */
@Command(
    name = "shrink",
    header = "Lower the replication factor.",
    description =
        "Lower the replication factor, and remove each group's surplus replicas one at a"
            + " time. 'ctl placement enable' stops the removal. On a terminal, the command asks"
            + " before it leaves only one replica.")
final class ShrinkCommand extends NestedCommand {
  @Option(
      names = "--replicas",
      required = true,
      paramLabel = "R",
      description = "Number of replicas that each group keeps.")
  private int replicas;

  @Mixin private final DryRunOption dryRun = new DryRunOption();
  @Mixin private final WaitOption wait = new WaitOption();
  @Mixin private final Confirmation confirmation = new Confirmation();

  ShrinkCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected void change(AdminClient admin) throws IOException {
    CommandFailure.requirePositive("--replicas", replicas);
    ResizeRequest request = ResizeRequest.newBuilder().setShrinkReplicas(replicas).build();
    if (!dryRun.previews(request, admin, shell())) {
      if (replicas == 1) {
        confirmation.require(
            shell(),
            "This deletes all but one copy of every key. A stopped node then makes its keys"
                + " unavailable, and a lost disk loses them.");
      }
      await(admin.resize(request))
          .getWarningsList()
          .forEach(line -> shell().say("warning: %s", line));
      BalanceWait.afterChange(shell(), admin, wait);
    }
  }
}
