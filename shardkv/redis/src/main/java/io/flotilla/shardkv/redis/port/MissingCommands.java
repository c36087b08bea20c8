package io.flotilla.shardkv.redis.port;

import io.flotilla.base.Meter;
import io.flotilla.shardkv.redis.RedisCommands;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Counts the calls of commands that the port lacks, and logs the first of each, because libraries
 * often swallow that error. Owned by the loop.
 */
final class MissingCommands {
  /** Beside the names of Redis 7.0, so many others get a count of their own. */
  private static final int FOREIGN_NAMES_MAX = 32;

  private static final Pattern NAME = Pattern.compile("[a-z][a-z_.|-]{0,39}");
  private static final String OTHER = "OTHER";

  private final Meter meter;
  private final Consumer<String> log;
  private final Set<String> seen = new LinkedHashSet<>();
  private final Set<String> logged = new LinkedHashSet<>();
  private int foreignNames;

  MissingCommands(Meter meter, Consumer<String> log) {
    this.meter = meter;
    this.log = log;
  }

  /** Counts a call of the command with this {@linkplain RedisCommands#nameOf name}. */
  void count(String name) {
    count(name, "client", "Flotilla lacks");
  }

  /** Counts a call from a script. The port may well have that command outside of scripts. */
  void countInScript(String name) {
    count(name, "script", "Flotilla's scripts lack");
  }

  private void count(String name, String caller, String lack) {
    String label = seen.contains(name) || mayAdd(name) ? name : OTHER;
    meter.count("flotilla_redis_unknown_commands_total", label, 1);
    seen.add(label);
    if (logged.add(caller + label)) {
      log.accept(
          "a Redis "
              + caller
              + " has called "
              + (label.equals(OTHER)
                  ? "a command with an unusual name"
                  : "'" + label.replace('|', ' ') + "'")
              + ", which "
              + lack
              + "; further calls are only counted, in flotilla_redis_unknown_commands_total");
    }
  }

  private boolean mayAdd(String name) {
    if (RedisCommands.find(name).isPresent()) {
      return true;
    }
    boolean isAdded = foreignNames < FOREIGN_NAMES_MAX && NAME.matcher(name).matches();
    foreignNames += isAdded ? 1 : 0;
    return isAdded;
  }
}
