package io.flotilla.deploy.ctl;

import io.flotilla.base.FeatureLevel;
import io.flotilla.client.AdminClient;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.shardctrler.level.UpgradeCheck;
import io.flotilla.v1.FinishUpgradeResponse;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Shows how far an upgrade is, and finishes it. */
@Command(
    name = "upgrade",
    header = "Show the state of an upgrade, or finish it.",
    description =
        "Show the feature level, and what an unfinished upgrade waits for. Changes nothing.")
final class UpgradeCommand extends ClientCommand {
  UpgradeCommand(Shell shell) {
    super(shell);
  }

  static CommandLine line(Shell shell) {
    return new CommandLine(new UpgradeCommand(shell)).addSubcommand(new Finish(shell));
  }

  @Override
  protected int run(FlotillaClient client) {
    UpgradeCheck check = new UpgradeCheck(await(client.admin().nodes()));
    int level = FeatureLevel.of(await(client.admin().status()).getFeatureLevel());
    if (level >= check.target()) {
      shell().out().println(finished(level));
      return Exit.DONE;
    }
    shell()
        .out()
        .println(
            "the cluster uses feature level " + level + ", so the upgrade can still be undone");
    shell()
        .out()
        .println(
            check.obstacle().isEmpty()
                ? "all nodes support level "
                    + check.target()
                    + "; 'ctl upgrade finish' raises it for good"
                : check.obstacle());
    return Exit.DONE;
  }

  private static String finished(int level) {
    return "the cluster uses feature level " + level + ", and no upgrade is under way";
  }

  @Command(
      name = "finish",
      header = "Turn on the features of the new release, for good.",
      description =
          "Turn on the features of the new release. After this, no node can go back to the old one."
              + " Exit code 1 if a node is in the way.")
  static final class Finish extends NestedCommand {
    Finish(Shell shell) {
      super(shell);
    }

    @Override
    void change(AdminClient admin) {
      // The controller checks this too, but a leader of an older release does not know the call.
      UpgradeCheck check = new UpgradeCheck(await(admin.nodes()));
      if (!check.obstacle().isEmpty() && await(admin.status()).getFeatureLevel() < check.target()) {
        throw CommandFailure.of(Exit.NO, "the upgrade cannot be finished: %s", check.obstacle());
      }
      FinishUpgradeResponse done = await(admin.finishUpgrade());
      done.getWarningsList().forEach(shell()::warn);
      shell().out().println(finished(done.getFeatureLevel()));
    }
  }
}
