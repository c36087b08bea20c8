package io.flotilla.deploy.ctl.inspect;

import io.flotilla.base.call.Caller;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.deploy.view.TopTables;
import io.flotilla.shardkv.top.HotKeys;
import io.flotilla.shardkv.top.Measure;
import io.flotilla.shardkv.top.TopReport;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Names the hottest keys and tags. */
@Command(
    name = "top",
    header = "Show the hottest keys.",
    description = {
      "Sample requests on all nodes for a few seconds, and show the keys and {tags} with"
          + " the most reads, writes, bytes and conflicts.",
      "",
      "The exit code is 3 if a node's sample is missing."
    })
public final class TopCommand extends ListingCommand {
  private static final double SECONDS_MIN = 0.1;

  @Option(
      names = "--seconds",
      converter = Converters.Seconds.class,
      paramLabel = "N",
      description = "Sampling time in seconds (default: 5; at most " + HotKeys.SECONDS_MAX + ").")
  private double seconds = 5;

  @Option(
      names = "--by",
      paramLabel = "calls|reads|writes|bytes|conflicts",
      description = "Measure used for sorting and for the percentages (default: calls).")
  private Measure order = Measure.CALLS;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Show the top N by each measure (default: " + TopTables.LIMIT + ").")
  private int limit = TopTables.LIMIT;

  public TopCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    if (!(seconds >= SECONDS_MIN && seconds <= HotKeys.SECONDS_MAX)) {
      throw CommandFailure.usage("--seconds must be %s to %d", SECONDS_MIN, HotKeys.SECONDS_MAX);
    }
    if (limit < 1 || limit > HotKeys.REPORTED) {
      throw CommandFailure.usage("--limit must be 1 to %d", HotKeys.REPORTED);
    }
    Duration time = Duration.ofMillis(Math.round(seconds * 1e3));
    ShardMap map = awaitController(client.admin().query(-1));
    try (GrpcRpc rpc = openRpc()) {
      TopReport report =
          Await.end(TopReport.ask(Caller.direct(rpc).whenConnected(), map, time, timeout()));
      TopTables tables = new TopTables(report, time, order, limit);
      if (isJson()) {
        JsonText.print(shell().out(), tables);
      } else {
        tables.print(shell().out());
      }
      if (!report.troubles().isEmpty()) {
        throw CommandFailure.of(
            Exit.UNAVAILABLE, "requests may be missing: %s", String.join("; ", report.troubles()));
      }
      return Exit.DONE;
    }
  }
}
