package io.flotilla.deploy.ctl.placement;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.LeaderZonesOption;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.config.Sizes;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.deploy.view.PlacementText;
import io.flotilla.v1.PlacementResponse;
import io.flotilla.v1.SteerPlacementRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the placement and its plan. */
@Command(
    name = "placement",
    header = "Show and control automatic placement.",
    description =
        "Show how replicas and leaders are distributed, with any warnings and the planned"
            + " steps. The command changes nothing unless you give --leader-zones, --follow-load"
            + " or --copy-rate.")
public final class PlacementCommand extends ListingCommand {
  @Option(names = "--wait", description = "Wait until placement is balanced, with no timeout.")
  private boolean wait;

  @Option(
      names = "--node",
      split = ",",
      paramLabel = "NODE",
      description = "With --wait: first wait until these nodes have registered and respond.")
  private List<Integer> expected = new ArrayList<>();

  @Option(
      names = "--follow-load",
      paramLabel = "WHAT",
      description = "What placement may move to balance the load: off, leaders or all.")
  private Optional<String> followLoad = Optional.empty();

  @Option(
      names = "--copy-rate",
      paramLabel = "SIZE",
      description =
          "Limit on the bytes per second that each node sends for copies, including running"
              + " ones: at least 64KiB, or 'unlimited'.")
  private Optional<String> copyRate = Optional.empty();

  @Mixin private final LeaderZonesOption leaderZones = new LeaderZonesOption();

  private PlacementCommand(Shell shell) {
    super(shell);
  }

  /** Builds the command with its subcommands. */
  public static CommandLine line(Shell shell) {
    return new CommandLine(new PlacementCommand(shell))
        .addSubcommand(new EnablePlacementCommand(shell))
        .addSubcommand(new DisablePlacementCommand(shell))
        .addSubcommand(new ShrinkCommand(shell))
        .addSubcommand(new PausePlacementCommand(shell))
        .addSubcommand(new ResumePlacementCommand(shell));
  }

  @Override
  protected boolean isDiagnostic() {
    return !wait && followLoad.isEmpty() && copyRate.isEmpty() && leaderZones.names().isEmpty();
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    if (!wait && !expected.isEmpty()) {
      throw CommandFailure.usage("--node needs --wait");
    }
    expected.forEach(node -> CommandFailure.requirePositive("--node", node));
    Optional<List<String>> zones = leaderZones.names();
    if (followLoad.isPresent() || copyRate.isPresent()) {
      SteerPlacementRequest.Builder settings = SteerPlacementRequest.newBuilder();
      followLoad.map(word -> word.toLowerCase(Locale.ROOT)).ifPresent(settings::setFollowLoad);
      copyRate.map(PlacementCommand::bytesPerSecond).ifPresent(settings::setCopyRate);
      awaitController(client.admin().steerPlacement(settings.build()));
    }
    zones.ifPresent(names -> awaitController(client.admin().setLeaderZones(names)));
    PlacementResponse placement = awaitController(client.admin().placement());
    if (wait) {
      boolean mayAwaitNode = expected.isEmpty() && zones.isEmpty();
      BalanceWait balance = new BalanceWait(shell(), client.admin(), expected);
      placement = balance.awaitBalance(mayAwaitNode ? balance.awaitArrival(placement) : placement);
    }
    if (isJson()) {
      JsonText.print(shell().out(), PlacementText.json(placement));
    } else {
      PlacementText.print(shell().out(), placement);
    }
    return Exit.DONE;
  }

  /** Zero is refused, because some would mean "stop" by it, and others "no limit". */
  private static long bytesPerSecond(String rate) {
    if (rate.equalsIgnoreCase("unlimited")) {
      return 0;
    }
    long bytes = Sizes.parse(rate.replaceFirst("/s$", "")).orElse(0);
    if (bytes == 0) {
      throw CommandFailure.usage(
          "--copy-rate needs a size above zero with a unit, such as 20MiB, or 'unlimited';"
              + " to pause a change, run 'ctl placement pause'");
    }
    return bytes;
  }
}
