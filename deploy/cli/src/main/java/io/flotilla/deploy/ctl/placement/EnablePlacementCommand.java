package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.NestedCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.WaitOption;
import io.flotilla.v1.ResizeRequest;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Turns automatic placement on. */
@Command(
    name = "enable",
    header = "Turn automatic placement on.",
    description =
        "Turn automatic placement on, including for groups and leaders that were placed manually.")
final class EnablePlacementCommand extends NestedCommand {
  @Option(
      names = "--replicas",
      paramLabel = "R",
      description = "Replication factor (default: unchanged, or the size of the smallest group).")
  private Optional<Integer> replicas = Optional.empty();

  @Mixin private final DryRunOption dryRun = new DryRunOption();
  @Mixin private final WaitOption wait = new WaitOption();

  EnablePlacementCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected void change(AdminClient admin) throws IOException {
    replicas.ifPresent(count -> CommandFailure.requirePositive("--replicas", count));
    ResizeRequest request =
        ResizeRequest.newBuilder().setEnableReplicas(replicas.orElse(0)).build();
    if (dryRun.previews(request, admin, shell())) {
      return;
    }
    await(admin.resize(request));
    BalanceWait.afterChange(shell(), admin, wait);
  }
}
