package io.flotilla.deploy.data.imports.redis;

import com.google.common.net.HostAndPort;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import redis.clients.jedis.Protocol.Command;

/** One server of the source, as its INFO describes it at one moment. */
record SourceServer(Source source, String info) {
  private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d+):keys=(\\d+)(.*)");

  /** How Redis and Valkey count the hashes whose fields have deadlines. */
  private static final Pattern FIELD_DEADLINES =
      Pattern.compile("(subexpiry|volatile_items)=[1-9]");

  /** The commands of applications that the port lacks. Those of modules have a dot. */
  private static final Pattern LACKING =
      Pattern.compile(
          "(?m)^cmdstat_((geo|pf|sort|fcall|xreadgroup|hp?expire|h[gs]etex|move|swapdb|\\w+\\.)\\w*):calls=[1-9]");

  /** A database of one server that has keys. */
  record Database(Source source, int number, long keys, boolean hasFieldDeadlines) {}

  /** The server itself, or all masters of its cluster. */
  static List<SourceServer> allOf(Source source) {
    SourceServer first = read(source);
    if (!first.field("cluster_enabled").equals("1")) {
      return List.of(first);
    }
    try (SourceLink link = new SourceLink(source, 0)) {
      return link.require(Command.CLUSTER, "SLOTS").items().stream()
          .map(slots -> first.addressOf(slots.item(2)))
          .distinct()
          .map(address -> read(source.at(address)))
          .toList();
    }
  }

  /** A node without a host has that of the node that was asked. */
  private HostAndPort addressOf(SourceReply node) {
    String host = node.item(0).content().isPresent() ? node.item(0).text() : "";
    return HostAndPort.fromParts(
        host.isEmpty() ? source.address().getHost() : host, (int) node.item(1).number());
  }

  private static SourceServer read(Source source) {
    try (SourceLink link = new SourceLink(source, 0)) {
      SourceServer server = new SourceServer(source, link.require(Command.INFO, "ALL").text());
      // Each of these would pass for a server with fewer keys, or with none.
      if (server.field("loading").equals("1")
          || server.field("master_link_status").equals("down")) {
        throw CommandFailure.of(
            Exit.UNAVAILABLE,
            "%s is still loading, or is a replica without a link to its master",
            source);
      } else if (!server.info.contains("# Keyspace")) {
        throw CommandFailure.usage(
            "%s lists no databases; if it is a sentinel or a proxy, give the master's address",
            source);
      }
      return server;
    }
  }

  List<Database> databases() {
    return DATABASE
        .matcher(info)
        .results()
        .map(
            line ->
                new Database(
                    source,
                    Integer.parseInt(line.group(1)),
                    Long.parseLong(line.group(2)),
                    FIELD_DEADLINES.matcher(line.group(3)).find()))
        .toList();
  }

  /** What its applications may rely on, and will not find in Flotilla. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    List<String> commands =
        LACKING.matcher(info).results().map(line -> line.group(1)).sorted().toList();
    if (!commands.isEmpty()) {
      warnings.add(
          "the source's clients use commands that Flotilla lacks: " + String.join(", ", commands));
    }
    if (isPositive("number_of_functions")) {
      warnings.add("the source has functions, which cannot come; Flotilla runs scripts with EVAL");
    }
    if (isPositive("maxmemory") && !field("maxmemory_policy").equals("noeviction")) {
      warnings.add(
          "the source evicts keys when it is full, and Flotilla never does; give cached keys a TTL");
    }
    try (SourceLink link = new SourceLink(source, 0)) {
      // Hosted servers often refuse CONFIG.
      SourceReply events =
          link.ask(SourceLink.command(Command.CONFIG, "GET", "notify-keyspace-events"));
      if (events.error().isEmpty()
          && events.words().stream().skip(1).anyMatch(flags -> !flags.isEmpty())) {
        warnings.add("the source sends keyspace notifications, which Flotilla lacks");
      }
    }
    return warnings;
  }

  /** Whether it has restarted or counted a write since. A save sets that count back to 0. */
  boolean hasChanged() {
    SourceServer now = read(source);
    String writes = "rdb_changes_since_last_save";
    return !now.field("run_id").equals(field("run_id"))
        || (now.isPositive(writes) && !now.field(writes).equals(field(writes)));
  }

  private boolean isPositive(String name) {
    return field(name).matches("[1-9]\\d*");
  }

  private String field(String name) {
    Matcher line = Pattern.compile("(?m)^" + name + ":(.*)").matcher(info);
    return line.find() ? line.group(1) : "";
  }
}
