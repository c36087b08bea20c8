package io.flotilla.deploy.data.imports.redis;

import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Command.Flag;
import io.flotilla.shardkv.redis.Command.Kind;
import io.flotilla.shardkv.redis.RedisCommands;
import io.flotilla.shardkv.redis.port.PortCommands;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How often a server has run each command, also within scripts and transactions.
 *
 * @param calls by name, as in {@code client|list}; without those that failed
 */
record CommandCounts(Map<String, Long> calls) {
  private static final Pattern LINE =
      Pattern.compile("(?m)^cmdstat_([\\w.|-]+):calls=(\\d{1,18})(?:.*failed_calls=(\\d{1,18}))?");

  /** Operators, monitoring and replicas send these, so an application seldom depends on them. */
  private static final Pattern ADMINISTRATIVE =
      Pattern.compile(
          "(acl|bgrewriteaof|bgsave|cluster|command|commandlog|config|debug|dfly|failover|lastsave|latency"
              + "|memory|migrate|module|monitor|p?sync|replconf|replicaof|save|slaveof|slowlog)(\\|.*)?");

  /** The import reads with these, although Flotilla lacks them. */
  private static final Set<String> OF_IMPORTS =
      Set.of("xinfo", "xinfo|stream", "hpttl", "fieldttl");

  /** Reads the section Commandstats of INFO. Without it, there are no counts. */
  static CommandCounts of(String info) {
    Map<String, Long> calls = new TreeMap<>();
    for (MatchResult line : LINE.matcher(info).results().toList()) {
      long failed = line.group(3) == null ? 0 : Long.parseLong(line.group(3));
      calls.put(line.group(1).toLowerCase(Locale.ROOT), Long.parseLong(line.group(2)) - failed);
    }
    return new CommandCounts(calls);
  }

  /** The commands that the Redis API would reject, as people write them. */
  Stream<String> unsupported(boolean areAdministrative) {
    return calls.keySet().stream()
        .filter(name -> calls.getOrDefault(name, 0L) > 0 && !isSupported(name))
        .filter(name -> ADMINISTRATIVE.matcher(name).matches() == areAdministrative)
        .map(name ->
            name.replace('|', ' ')
                + (OF_IMPORTS.contains(name) ? " (an import sends it too)" : ""));
  }

  private static boolean isSupported(String name) {
    return name.contains("|")
        ? !RedisCommands.isMissingSubcommand(name)
        : PortCommands.command(name).isPresent();
  }

  /** Whether a count has fallen or vanished, as after CONFIG RESETSTAT. */
  boolean wasResetSince(CommandCounts before) {
    return before.calls.entrySet().stream()
        .anyMatch(then -> calls.getOrDefault(then.getKey(), Long.MIN_VALUE) < then.getValue());
  }

  /** The commands that can change keys, and have run since. */
  List<String> writesSince(CommandCounts before) {
    return runSince(before).filter(CommandCounts::isWrite).toList();
  }

  /** The commands of modules and of newer servers that have run since. They may write or not. */
  List<String> unknownSince(CommandCounts before) {
    return runSince(before)
        .filter(name -> !OF_IMPORTS.contains(name) && !ADMINISTRATIVE.matcher(name).matches())
        .filter(name ->
            PortCommands.command(name).isEmpty()
                && RedisCommands.find(name.split("\\|", -1)[0]).isEmpty())
        .toList();
  }

  private Stream<String> runSince(CommandCounts before) {
    return calls.keySet().stream()
        .filter(name -> calls.getOrDefault(name, 0L) > before.calls.getOrDefault(name, 0L));
  }

  /** A script is no write by itself, because the commands that it calls are counted. */
  private static boolean isWrite(String name) {
    Optional<Command> command = PortCommands.command(name);
    if (command.isPresent()) {
      return List.of(Kind.WRITE, Kind.ADMIN).contains(command.get().kind())
          && !command.get().has(Flag.SCRIPT)
          && !command.get().has(Flag.PUBLISHES);
    }
    return !name.equals("pfcount")
        && RedisCommands.find(name)
            .filter(entry -> entry.use() == RedisCommands.Use.WRITING_SCRIPT)
            .isPresent();
  }
}
