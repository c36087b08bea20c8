package io.flotilla.deploy.ctl.maintenance;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.client.AdminClient;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.NestedCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.Strictness;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.view.ReservedStatus;
import io.flotilla.deploy.view.SiteStatus;
import io.flotilla.shardctrler.level.UpgradeCheck;
import io.flotilla.v1.FinishUpgradeResponse;
import io.flotilla.v1.SiteRecord;
import io.flotilla.v1.StatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows how far an upgrade is, and finishes it. */
@Command(
    name = "upgrade",
    header = "Show the state of an upgrade, or finish it.",
    description =
        "Show the cluster's feature level, the releases if the nodes differ, and what an"
            + " unfinished upgrade is waiting for."
            + " The command changes nothing.")
public final class UpgradeCommand extends ClientCommand {
  UpgradeCommand(Shell shell) {
    super(shell);
  }

  public static CommandLine line(Shell shell) {
    return new CommandLine(new UpgradeCommand(shell)).addSubcommand(new Finish(shell));
  }

  @Override
  protected boolean isDiagnostic() {
    return true;
  }

  @Override
  protected int run(FlotillaClient client) {
    UpgradeCheck check = new UpgradeCheck(await(client.admin().nodes()));
    Releases releases = releases(openRpc(), timeout(), check);
    StatusResponse status = await(client.admin().status());
    int level = FeatureLevel.of(status.getFeatureLevel());
    if (level >= check.target()) {
      printFinished(shell(), level, releases);
      return Exit.DONE;
    }
    shell()
        .print(
            "the cluster uses feature level %d, %s",
            level,
            level < FeatureLevel.FLOOR
                ? "which rises by itself as soon as a node of this release leads the controller"
                : "so the upgrade can still be undone");
    releases.lines().forEach(shell().out()::println);
    shell()
        .out()
        .println(
            check.obstacle().isEmpty()
                ? "all nodes support level "
                    + check.target()
                    + "; 'ctl upgrade finish' raises it permanently"
                : check.obstacle());
    await(standbysBelow(check.target(), client, status)).forEach(shell().out()::println);
    return Exit.DONE;
  }

  /** One line for each standby that does not use {@code level} yet. */
  private static CompletableFuture<List<String>> standbysBelow(
      int level, FlotillaClient client, StatusResponse status) {
    List<SiteRecord> below =
        status.getSitesList().stream().filter(record -> record.getFeatureLevel() < level).toList();
    if (below.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return ReservedStatus.ask(client, status)
        .thenApply(reserved ->
            SiteStatus.of(below, reserved, Instant.now()).stream()
                .filter(SiteStatus::isStandby)
                .map(site ->
                    site.name()
                        + " does not use feature level "
                        + level
                        + " yet; finish its upgrade first")
                .toList());
  }

  /** Closes {@code rpc}. */
  private static Releases releases(GrpcRpc rpc, Duration timeout, UpgradeCheck check) {
    try (rpc) {
      return Releases.ask(new MonitorClient(rpc, timeout.dividedBy(2)), check.nodes());
    }
  }

  private static void printFinished(Shell shell, int level, Releases releases) {
    shell.out().println(releases.verdict(level));
    releases.lines().forEach(shell.out()::println);
    releases.warning().ifPresent(shell::warn);
  }

  @Command(
      name = "finish",
      header = "Enable the new release's features permanently.",
      description = {
        "Enable the features of the new release. After this, no node can be downgraded to"
            + " a release with a lower feature level.",
        "",
        "The command refuses with exit code 1 if a node blocks the upgrade or does not respond,"
            + " if the nodes run different releases, or if a standby has not finished"
            + " its own upgrade."
      })
  static final class Finish extends NestedCommand {
    @Option(
        names = "--before-standbys",
        description = "Finish even if a standby uses a lower feature level.")
    private boolean beforeStandbys;

    @Mixin private Strictness strictness = new Strictness();

    Finish(Shell shell) {
      super(shell);
    }

    @Override
    protected void check(FlotillaClient client) {
      StatusResponse status = await(client.admin().status());
      int target = new UpgradeCheck(await(client.admin().nodes())).target();
      List<String> below = await(standbysBelow(target, client, status));
      if (beforeStandbys || status.getFeatureLevel() >= target) {
        below.forEach(shell()::warn);
      } else if (!below.isEmpty()) {
        throw CommandFailure.of(
            Exit.NO,
            "the upgrade cannot be finished: %s, and let its mirror report that; or give --before-standbys",
            String.join("; ", below));
      }
    }

    @Override
    protected void change(AdminClient admin) {
      // The controller checks this too, but its refusal would look like a wrong argument.
      UpgradeCheck check = new UpgradeCheck(await(admin.nodes()));
      if (!check.obstacle().isEmpty() && await(admin.status()).getFeatureLevel() < check.target()) {
        throw CommandFailure.of(Exit.NO, "the upgrade cannot be finished: %s", check.obstacle());
      }
      Releases releases = releases(openRpc(), timeout(), check);
      if (strictness.isStrict() && !releases.doubts().isEmpty()) {
        throw CommandFailure.of(
            Exit.NO,
            "the upgrade is not complete: %s; --no-strict finishes it anyway",
            String.join("; ", releases.doubts()));
      }
      FinishUpgradeResponse done = await(admin.finishUpgrade());
      done.getWarningsList().forEach(shell()::warn);
      printFinished(shell(), done.getFeatureLevel(), releases);
      if (strictness.isStrict() && done.getWarningsCount() > 0) {
        throw CommandFailure.of(
            Exit.NO,
            "not all nodes have confirmed the level; run the command again, or give --no-strict");
      }
    }
  }
}
