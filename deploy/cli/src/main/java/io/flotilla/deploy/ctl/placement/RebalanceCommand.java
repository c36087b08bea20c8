package io.flotilla.deploy.ctl.placement;

import io.flotilla.base.text.Plural;
import io.flotilla.client.AdminClient;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Table;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.PlannedMove;
import io.flotilla.v1.PlannedStep;
import io.flotilla.v1.RebalanceResponse;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Spreads the shards evenly. */
@Command(name = "rebalance", description = "Spread shards evenly with the fewest moves.")
public final class RebalanceCommand extends WaitingCommand {
  private static final double MEGABYTE = 1e6;
  private static final double TENTHS = 10;

  @Option(names = "--dry-run", description = "Show the planned moves, and change nothing.")
  private boolean dryRun;

  @Option(names = "--by-load", description = "Move leaders and shards away from the busiest nodes.")
  private boolean byLoad;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "table|json",
      description = "Output format of the plan (default: table).")
  private Table.Format format = Table.Format.TABLE;

  public RebalanceCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    AdminClient admin = client.admin();
    // Read before any move, because a shard's load statistics stay with its old group.
    List<GroupStatusMessage> groups = byLoad ? await(admin.status()).getGroupsList() : List.of();
    RebalanceResponse plan =
        await(byLoad ? admin.rebalanceByLoad(dryRun) : admin.rebalance(dryRun));
    if (format == Table.Format.JSON) {
      moves(plan).print(shell().out(), format);
      // Scripts take each row for the move of a shard.
      for (PlannedStep step : plan.getTransfersList()) {
        shell().say("the plan also has node %d lead group %d", step.getTo(0), step.getGid());
      }
    } else if (plan.getMovesCount() == 0) {
      shell()
          .out()
          .println(plan.getTransfersCount() == 0 ? "nothing to move" : "only leaders move");
    } else {
      moves(plan).print(shell().out(), format);
      shell().out().println(total(plan));
    }
    if (byLoad && format == Table.Format.TABLE) {
      LoadShift.table(groups, plan).print(shell().out(), format);
    }
    if (!dryRun && format == Table.Format.JSON) {
      spread(client, plan.getVersion());
    } else if (!dryRun) {
      changed(client, plan.getVersion(), WaitingCommand::isSpread);
    }
    return Exit.DONE;
  }

  private static Table moves(RebalanceResponse plan) {
    return Table.of(plan.getMovesList())
        .column("shard", PlannedMove::getShard)
        .column("from", PlannedMove::getFrom)
        .column("to", PlannedMove::getTo)
        .column("ops_min", PlannedMove::getOperations)
        .column("bytes", PlannedMove::getBytes)
        .column("expected_s", move -> Math.round(move.getExpectedSeconds() * TENTHS) / TENTHS);
  }

  private static String total(RebalanceResponse plan) {
    return String.format(
        Locale.ROOT,
        "%s, %.1f MB, about %.1f s if each group copies %.0f MB/s",
        Plural.of(plan.getMovesCount(), "move"),
        plan.getMovesList().stream().mapToLong(PlannedMove::getBytes).sum() / MEGABYTE,
        plan.getExpectedSeconds(),
        plan.getBytesPerSecond() / MEGABYTE);
  }
}
