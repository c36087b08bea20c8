package io.flotilla.deploy.mirror;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.copies.mirror.Promotion;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Makes a standby a cluster of its own. */
@Command(
    name = "promote",
    description =
        "Open a standby to all writers, and print the moment of the primary that it has reached."
            + " It needs neither the primary nor the mirror, and can be run again after a failure."
            + " It does not stop the primary.")
public final class PromoteCommand extends ClientCommand {
  @Option(
      names = "--force",
      description =
          "Promote even in the middle of a full copy, or after the standby has lost shards."
              + " Keys may then be missing or outdated, and transactions torn.")
  private boolean force;

  public PromoteCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    Optional<Promotion.Reached> reached;
    try {
      reached =
          StandbyRun.of(loop -> new Promotion(client, loop, System::currentTimeMillis, force).run())
              .orElseThrow(
                  () -> CommandFailure.of(Exit.UNKNOWN, "interrupted; run ctl promote again"));
    } catch (FlotillaException failure) {
      if (failure.isDenial()) {
        throw failure;
      }
      String reason = Reasons.of(failure).replace("; nothing was changed", "");
      throw CommandFailure.of(
          Exit.afterAnEffect(Exit.of(failure.code())),
          "the promotion is not finished: %s; run ctl promote again",
          reason);
    }
    reached.ifPresentOrElse(
        moment -> shell().out().println(moment.time()),
        () -> shell().warn("the cluster is promoted, but its keys are no moment of the primary"));
    shell().out().flush();
    return Exit.DONE;
  }
}
