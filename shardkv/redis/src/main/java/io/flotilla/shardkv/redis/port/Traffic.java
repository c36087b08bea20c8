package io.flotilla.shardkv.redis.port;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * What INFO and CLIENT LIST say about the connections and commands of both faces. Owned by the
 * loop.
 */
final class Traffic {
  /** The open connections, the oldest first. */
  final Set<ConnectionCommands> listed = new LinkedHashSet<>();

  private long connections;
  private int open;
  private long commands;

  /** Counts a new connection, and returns its id. */
  long opened() {
    open++;
    return ++connections;
  }

  void closed() {
    open--;
  }

  void countCommand() {
    commands++;
  }

  String clients() {
    return ServerCommands.lines("connected_clients:" + open, "blocked_clients:0");
  }

  String stats() {
    return ServerCommands.lines(
        "total_connections_received:" + connections, "total_commands_processed:" + commands);
  }
}
