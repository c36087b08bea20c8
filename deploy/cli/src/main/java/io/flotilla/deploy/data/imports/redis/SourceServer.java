package io.flotilla.deploy.data.imports.redis;

import static io.flotilla.deploy.data.imports.redis.SourceLink.command;

import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import redis.clients.jedis.Protocol.Command;

/** One server of the source, as its INFO describes it at one moment. */
record SourceServer(Source source, String info) {
  private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d+):keys=(\\d+)(.*)");

  /** How Redis and Valkey count the hashes whose fields have TTLs. */
  private static final Pattern FIELD_TTLS = Pattern.compile("(?:subexpiry|volatile_items)=(\\d)");

  /**
   * A database of one server that has keys.
   *
   * @param clock the server's time, in milliseconds since 1970
   */
  record Database(Source source, int number, long keys, FieldTtls fieldTtls, LongSupplier clock) {}

  static SourceServer read(Source source) {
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
    try (SourceLink link = new SourceLink(source, 0)) {
      long millis = time(link).orElseGet(() -> Instant.now().toEpochMilli());
      long readNanos = System.nanoTime();
      LongSupplier clock =
          () -> millis + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - readNanos);
      return DATABASE
          .matcher(info)
          .results()
          .map(line ->
              new Database(
                  source,
                  Integer.parseInt(line.group(1)),
                  Long.parseLong(line.group(2)),
                  fieldTtls(link, line.group(3)),
                  clock))
          .toList();
    }
  }

  /** The server's own time is preferred, because the clock of this machine may be wrong. */
  private Optional<Long> time(SourceLink link) {
    SourceReply time = link.ask(command(Command.TIME));
    if (time.error().isEmpty()) {
      return Optional.of(
          Long.parseLong(time.item(0).text()) * 1_000
              + Long.parseLong(time.item(1).text()) / 1_000);
    }
    String micros = read(source).field("server_time_usec");
    return micros.matches("\\d{1,18}")
        ? Optional.of(Long.parseLong(micros) / 1_000)
        : Optional.empty();
  }

  /** A server that does not count such fields may still have them, if it knows their commands. */
  private FieldTtls fieldTtls(SourceLink link, String counts) {
    Matcher count = FIELD_TTLS.matcher(counts);
    if (!field("dragonfly_version").isEmpty()) {
      return FieldTtls.FIELDTTL;
    } else if (count.find()) {
      return count.group(1).equals("0") ? FieldTtls.NONE : FieldTtls.HPTTL;
    }
    String error = link.ask(command(Command.HPTTL, "k", "FIELDS", 1, "f")).error().orElse("");
    return List.of("", "MOVED", "WRONGTYPE").contains(error) ? FieldTtls.HPTTL : FieldTtls.NONE;
  }

  /** What its applications may rely on and will not find in Flotilla, and what it does not tell. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (commands().calls().isEmpty()) {
      warnings.add(
          "not checked: which commands the source's clients use, because its INFO has no command statistics");
    }
    if (isPositive("number_of_functions")) {
      warnings.add(
          "the source has functions, which are not copied; Flotilla runs scripts with EVAL");
    }
    if (isPositive("maxmemory") && !field("maxmemory_policy").equals("noeviction")) {
      warnings.add(
          "the source evicts keys when it is full, and Flotilla never does; give cached keys a TTL");
    }
    try (SourceLink link = new SourceLink(source, 0)) {
      // Hosted servers often reject CONFIG.
      SourceReply events = link.ask(command(Command.CONFIG, "GET", "notify-keyspace-events"));
      if (events.error().isEmpty()
          && events.words().stream().skip(1).anyMatch(flags -> !flags.isEmpty())) {
        warnings.add("the source sends keyspace notifications, which Flotilla does not support");
      }
      if (time(link).isEmpty()) {
        warnings.add(
            "the source does not report its time, so TTLs rely on the clock of this machine");
      }
    }
    return warnings;
  }

  CommandCounts commands() {
    return CommandCounts.of(info);
  }

  /** The sum of a count such as {@code keys} or {@code expires} over all databases. */
  long total(String name) {
    return Pattern.compile("(?m)^db\\d+:(?:.*,)?" + name + "=(\\d+)")
        .matcher(info)
        .results()
        .mapToLong(count -> Long.parseLong(count.group(1)))
        .sum();
  }

  long keysIn(int database) {
    return DATABASE
        .matcher(info)
        .results()
        .filter(line -> Integer.parseInt(line.group(1)) == database)
        .mapToLong(line -> Long.parseLong(line.group(2)))
        .sum();
  }

  boolean isInCluster() {
    return field("cluster_enabled").equals("1");
  }

  boolean isReplica() {
    return List.of("slave", "replica").contains(field("role"));
  }

  boolean differs(SourceServer other, String name) {
    return !field(name).equals(other.field(name));
  }

  boolean isPositive(String name) {
    return field(name).matches("[1-9]\\d*");
  }

  /** The result is empty if INFO has no such field. */
  String field(String name) {
    Matcher line = Pattern.compile("(?m)^" + name + ":(.*)").matcher(info);
    return line.find() ? line.group(1) : "";
  }
}
