package io.flotilla.deploy.command;

import com.google.common.io.Resources;
import io.flotilla.base.call.Caller;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Plural;
import io.flotilla.base.tls.Tls;
import io.flotilla.bench.page.Origin;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.internal.v1.HealthRequest;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.v1.NodeStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Finds out what a report says about its run: date, release, cluster and command. */
public final class Origins {
  private static final Duration ASK_MAX = Duration.ofSeconds(5);

  private Origins() {}

  /**
   * The origin of a run, dated now.
   *
   * @param implied options that repeat the run, as {@code --name=value}; those that were typed are
   *     left out
   */
  public static Origin of(CommandSpec spec, List<String> implied, String cluster)
      throws IOException {
    CommandLine.ParseResult parsed = spec.commandLine().getParseResult();
    Stream<String> untyped =
        implied.stream()
            .filter(option -> !parsed.hasMatchedOption(option.substring(0, option.indexOf('='))));
    String command =
        Stream.concat(parsed.originalArgs().stream(), untyped)
            .map(Origins::quoted)
            .collect(Collectors.joining(" ", "flotilla ", ""));
    return new Origin(Instant.now().truncatedTo(ChronoUnit.SECONDS), release(), cluster, command);
  }

  /** The typed command without these options, each of which takes one value. */
  public static String commandWithout(CommandSpec spec, List<String> options) {
    StringJoiner command = new StringJoiner(" ", "flotilla ", "");
    String before = "";
    for (String word : spec.commandLine().getParseResult().originalArgs()) {
      if (!options.contains(before) && !options.contains(word.split("=", 2)[0])) {
        command.add(quoted(word));
      }
      before = word;
    }
    return command.toString();
  }

  /** The release of this command. */
  public static String release() throws IOException {
    return Resources.toString(
            Resources.getResource(Origins.class, "/version"), StandardCharsets.UTF_8)
        .strip();
  }

  /**
   * Describes a cluster. Only its addresses are known if it is silent, or if the user lacks rights.
   */
  public static String cluster(ClientConfig config) {
    String addresses = "at " + String.join(",", config.endpoints());
    try (FlotillaClient client = FlotillaClient.connect(config.withDeadline(ASK_MAX))) {
      ShardMap map = client.admin().query(-1).join();
      List<NodeStatus> nodes = client.admin().nodes().join().getNodesList();
      return String.format(
          Locale.ROOT,
          "%s %s (%s of release %s, %s, %s)",
          client.admin().clusterId().join(),
          addresses,
          Plural.of(nodes.size(), "node", "nodes"),
          releases(nodes, config.tls()),
          Plural.of(map.groups().size(), "group", "groups"),
          Plural.of(map.shardCount(), "shard", "shards"));
    } catch (CompletionException unknown) {
      return addresses;
    }
  }

  private static String releases(List<NodeStatus> nodes, Tls tls) {
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls)) {
      var answers =
          nodes.stream()
              .filter(NodeStatus::getReachable)
              .map(node ->
                  Caller.direct(rpc)
                      .ask(
                          node.getNode().getClient(),
                          InternalApi.Monitor.HEALTH,
                          HealthRequest.getDefaultInstance(),
                          ASK_MAX.toNanos()))
              .toList();
      return answers.stream()
          .map(answer -> answer.join().response().map(NodeHealth::getRelease).orElse("unknown"))
          .distinct()
          .collect(Collectors.joining(" and "));
    }
  }

  private static String quoted(String word) {
    // An argument that is not UTF-8 has characters that no file can hold.
    String text = new String(word.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    return text.matches("[\\w./:,=-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
