package io.flotilla.shardkv.redis.port;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.WallClock;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Command.Flag;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.Glob;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Says what libraries ask about a server. On the loop. */
final class ServerCommands {
  /** The release whose replies the port gives. Libraries choose their commands by it. */
  static final String REDIS_VERSION = "7.0.15";

  /** The settings of a Redis that comes closest to this port. */
  private static final List<String> SETTINGS =
      List.of(
          "appendfsync=always",
          "appendonly=yes",
          "maxmemory=0",
          "maxmemory-policy=noeviction",
          "notify-keyspace-events=",
          "proto-max-bulk-len=" + KeyLimits.VALUE_BYTES_MAX,
          "save=");

  /** COMMAND INFO and CONFIG GET do work for each argument. */
  private static final int WORDS_MAX = 256;

  private static final List<String> ALL_SECTIONS = List.of("all", "default", "everything");
  private static final List<String> WITH_KEYSPACE = List.of("all", "everything", "keyspace");

  private final EventLoop loop;
  private final WallClock clock;
  private final RedisRole.Host host;
  private final boolean isCluster;
  private final Traffic traffic;
  private final SiteRole role;
  private final Supplier<Optional<ShardMap>> map;
  private final long startedNanos;
  private long lastMicros;

  /** The most memory that INFO has seen. */
  private long peakBytes;

  ServerCommands(
      EventLoop loop,
      WallClock clock,
      RedisRole.Host host,
      boolean isCluster,
      Traffic traffic,
      SiteRole role,
      Supplier<Optional<ShardMap>> map) {
    this.loop = loop;
    this.clock = clock;
    this.host = host;
    this.isCluster = isCluster;
    this.traffic = traffic;
    this.map = map;
    this.startedNanos = loop.nanoTime();
    this.role = role;
  }

  static String lines(String... lines) {
    return String.join("\r\n", lines) + "\r\n";
  }

  /** The clock has only milliseconds, so the calls within one count up its microseconds. */
  Reply time() {
    long millis = clock.millis();
    lastMicros =
        lastMicros / 1_000 == millis
            ? Math.min(lastMicros + 1, millis * 1_000 + 999)
            : millis * 1_000;
    return Reply.time(lastMicros);
  }

  /** How many followers have each acknowledged write at least. */
  int followersInMajority() {
    return map.get().stream()
        .flatMap(known -> known.groups().values().stream())
        .mapToInt(group -> group.nodeIds().size() / 2)
        .min()
        .orElse(0);
  }

  /** Without COMMAND DOCS, redis-cli takes its hints from its own table. */
  Reply command(Request request) {
    String subcommand = request.size() == 1 ? "info" : request.keyword(1);
    if (subcommand.equals("info") && request.size() <= 2) {
      return new Reply.Array(PortCommands.all().map(ServerCommands::describe).toList());
    } else if (subcommand.equals("info") && request.size() <= WORDS_MAX) {
      return new Reply.Array(
          keywords(request, 2).stream()
              .map(name ->
                  PortCommands.command(name).map(ServerCommands::describe).orElse(Reply.NIL))
              .toList());
    } else if (subcommand.equals("count") && request.size() == 2) {
      return Reply.of(PortCommands.all().count());
    } else if (subcommand.equals("list") && request.size() == 2) {
      return new Reply.Array(PortCommands.all().map(Command::name).map(Reply::of).toList());
    } else if (subcommand.equals("getkeys") && request.size() > 2) {
      return keysOf(new Request(request.words().subList(2, request.size())));
    }
    return ConnectionCommands.unknownSubcommand(request, "COMMAND COUNT, GETKEYS, INFO and LIST");
  }

  Reply config(Request request) {
    if (!request.keyword(1).equals("get") || request.size() < 3 || request.size() > WORDS_MAX) {
      return ConnectionCommands.unknownSubcommand(
          request, "only CONFIG GET, because its settings are in the node's file");
    }
    List<Glob> patterns;
    try {
      patterns =
          keywords(request, 2).stream().map(ByteString::copyFromUtf8).map(Glob::new).toList();
    } catch (CommandError tooLong) {
      return tooLong.reply();
    }
    List<Reply> found = new ArrayList<>();
    List<String> settings = new ArrayList<>(SETTINGS);
    settings.add("timeout=" + Duration.ofNanos(host.idleNanosMax().getAsLong()).toSeconds());
    settings.add("maxclients=" + host.clientsMax());
    settings.add("databases=" + (isCluster ? 1 : Databases.COUNT));
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      if (patterns.stream().anyMatch(pattern -> matches(pattern, parts[0]))) {
        found.add(Reply.of(parts[0]));
        found.add(Reply.of(parts[1]));
      }
    }
    return new Reply.Pairs(found);
  }

  /** A standby knows neither the address of its primary nor whether its mirror runs. */
  Reply role() {
    return role.isStandby()
        ? Reply.array(Reply.of("slave"), Reply.of("?"), Reply.of(0), Reply.of("none"), Reply.of(-1))
        : Reply.array(Reply.of("master"), Reply.of(0), Reply.array());
  }

  /** Health checks send a plain INFO all the time, so only these requests count the keys. */
  static boolean wantsKeyspace(Request request) {
    return keywords(request, 1).stream().anyMatch(WITH_KEYSPACE::contains);
  }

  /** Puts the other sections that the request names before its counted {@code keyspace}. */
  Reply info(Request request, Reply keyspace) {
    String others = info(request).text();
    return keyspace instanceof Reply.Verbatim counted && !others.isEmpty()
        ? new Reply.Verbatim(others + "\r\n" + counted.text())
        : keyspace;
  }

  Reply.Verbatim info(Request request) {
    Duration uptime = Duration.ofNanos(loop.nanoTime() - startedNanos);
    Map<String, String> sections = new LinkedHashMap<>();
    sections.put(
        "Server",
        lines(
            "redis_version:" + REDIS_VERSION,
            "redis_mode:" + PortContext.mode(isCluster),
            // Without it, Redisson unpacks the events of its scripts with the sizes of Windows.
            "os:JVM",
            "arch_bits:64",
            "server_name:flotilla",
            "flotilla_version:" + host.release(),
            "uptime_in_seconds:" + uptime.toSeconds(),
            "uptime_in_days:" + uptime.toDays()));
    sections.put("Clients", traffic.clients() + lines("maxclients:" + host.clientsMax()));
    sections.put("Memory", memory());
    sections.put(
        "Persistence",
        lines(
            "loading:0", "rdb_bgsave_in_progress:0", "aof_enabled:1", "aof_rewrite_in_progress:0"));
    sections.put("Stats", traffic.stats() + lines("evicted_keys:0"));
    sections.put(
        "Replication",
        lines(role.isStandby() ? "role:slave" : "role:master", "connected_slaves:0"));
    sections.put("Cluster", lines("cluster_enabled:" + (isCluster ? 1 : 0)));
    List<String> asked = keywords(request, 1);
    if (!asked.isEmpty() && asked.stream().noneMatch(ALL_SECTIONS::contains)) {
      sections.keySet().removeIf(title -> !asked.contains(title.toLowerCase(Locale.ROOT)));
    }
    List<String> texts = new ArrayList<>();
    sections.forEach((title, text) -> texts.add(lines("# " + title) + text));
    return new Reply.Verbatim(String.join("\r\n", texts));
  }

  private String memory() {
    long used = host.heapBytes().getAsLong();
    peakBytes = Math.max(peakBytes, used);
    return size("used_memory", used)
        + size("used_memory_peak", peakBytes)
        + lines("maxmemory:0", "maxmemory_human:0B", "maxmemory_policy:noeviction");
  }

  private static String size(String field, long bytes) {
    return lines(
        field + ":" + bytes,
        String.format(Locale.ROOT, "%s_human:%.2fM", field, bytes / (double) (1 << 20)));
  }

  private static boolean matches(Glob pattern, String name) {
    ByteString bytes = ByteString.copyFromUtf8(name);
    return bytes.startsWith(pattern.prefix()) && pattern.matches(bytes);
  }

  private Reply keysOf(Request request) {
    Optional<Command> command = PortCommands.command(request.keyword(0));
    if (command.isEmpty()) {
      return Reply.error("Invalid command specified");
    } else if (command.get().firstKey() == 0) {
      return Reply.error("The command has no key arguments");
    } else if (!command.get().fits(request)) {
      return Reply.error("Invalid number of arguments specified for command");
    }
    return new Reply.Array(command.get().keys(request).stream().map(Reply::of).toList());
  }

  private static Reply describe(Command command) {
    String flag =
        switch (command.kind()) {
          case CONNECTION -> "fast";
          case READ -> "readonly";
          case WRITE, ADMIN -> "write";
        };
    // Clients ask COMMAND GETKEYS for keys that have no fixed places.
    boolean isMovable = command.countsKeys();
    int fixedKeys = command.has(Flag.STORES) ? 1 : 0;
    List<String> flags = isMovable ? List.of(flag, "movablekeys") : List.of(flag);
    if (command.has(Flag.PUBLISHES) || command.has(Flag.PUBSUB)) {
      // By this flag, the cluster client of redis-py finds a node for a command without keys.
      flags = List.of("pubsub");
    }
    Reply none = new Reply.Members(List.of());
    return Reply.array(
        Reply.of(command.name()),
        Reply.of(command.arity()),
        new Reply.Members(flags.stream().<Reply>map(Reply.Status::new).toList()),
        Reply.of(isMovable || command.has(Flag.STORES) ? fixedKeys : command.firstKey()),
        Reply.of(isMovable ? fixedKeys : command.lastKey()),
        Reply.of(isMovable ? fixedKeys : command.keyStep()),
        none,
        none,
        none,
        none);
  }

  private static List<String> keywords(Request request, int from) {
    return IntStream.range(from, request.size()).mapToObj(request::keyword).toList();
  }
}
