package io.flotilla.deploy.ctl.inspect;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.Caller;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.data.Arguments;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.shardkv.usage.UsageSurvey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows which prefixes take the space. */
@Command(
    name = "usage",
    header = "Show key counts and sizes by prefix.",
    description = {
      "Show the number of keys and bytes under each prefix, like du, and the largest"
          + " values. For a large store, the figures are estimated from a sample.",
      "",
      "The exit code is 3 if some shards could not be counted."
    })
public final class UsageCommand extends ListingCommand {
  /** A shard that is moving is counted in a later round. */
  private static final int ROUNDS_MAX = 5;

  private static final long PAUSE_MILLIS = 300;

  @Option(
      names = "--prefix",
      paramLabel = "P",
      description = "Break down only the keys that start with P.")
  private String prefix = "";

  @Option(
      names = "--separators",
      paramLabel = "CHARS",
      description = "Characters that end a prefix (default: " + UsageSurvey.SEPARATORS + ").")
  private String separators = UsageSurvey.SEPARATORS;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Number of prefixes to show (default: 20).")
  private int limit = 20;

  public UsageCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    ByteString start = Arguments.bytes(prefix);
    check(start);
    try (GrpcRpc rpc = openRpc()) {
      UsageSurvey survey =
          new UsageSurvey(
              Caller.direct(rpc).whenConnected(),
              start,
              ByteString.copyFromUtf8(separators),
              timeout());
      int rounds = 0;
      do {
        Await.pause(rounds * PAUSE_MILLIS);
        Await.end(survey.round(awaitController(client.admin().query(-1))));
      } while (survey.missingShards() > 0 && survey.troubles().isEmpty() && ++rounds < ROUNDS_MAX);
      return report(survey);
    }
  }

  private void check(ByteString start) {
    if (start.size() > KeyLimits.KEY_BYTES_MAX) {
      throw CommandFailure.usage("--prefix has at most %d bytes", KeyLimits.KEY_BYTES_MAX);
    }
    if (separators.isEmpty() || separators.chars().anyMatch(each -> each > Byte.MAX_VALUE)) {
      throw CommandFailure.usage("--separators needs one or more ASCII characters, as in ':._'");
    }
    if (limit < 1) {
      throw CommandFailure.usage("--limit must be at least 1");
    }
  }

  private int report(UsageSurvey survey) throws IOException {
    List<String> problems = new ArrayList<>();
    if (survey.missingShards() > 0) {
      problems.add("shards that were not counted: " + survey.missingShards());
      problems.addAll(survey.troubles());
    }
    UsageTables tables = new UsageTables(survey.report(), limit, problems);
    if (isJson()) {
      JsonText.print(shell().out(), tables);
    } else {
      tables.print(shell().out());
    }
    if (!problems.isEmpty()) {
      throw CommandFailure.of(Exit.UNAVAILABLE, "%s", String.join("; ", problems));
    }
    if (tables.report().total().keys() == 0 && prefix.contains("*")) {
      shell()
          .warn("* is not a wildcard, and matches only itself; --prefix a/ selects all below a/");
    }
    return Exit.DONE;
  }
}
