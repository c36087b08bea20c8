package io.flotilla.shardkv.redis.port;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * What INFO and CLIENT LIST say about the connections and commands of both faces. Owned by the
 * loop.
 */
final class Traffic {
  /** The open connections, the oldest first. */
  final Set<RedisConnection> listed = new LinkedHashSet<>();

  /** The data commands that have begun and have no reply yet, also of closed connections. */
  int running;

  private long connections;
  private int open;
  private int blocked;
  private long commands;

  /** Counts a new connection, and returns its id. */
  long opened() {
    open++;
    return ++connections;
  }

  void closed() {
    open--;
  }

  /** Changes the number of blocked clients, and returns it. */
  int countBlocked(int change) {
    blocked += change;
    return blocked;
  }

  boolean isIdle() {
    return running == blocked;
  }

  void countCommand() {
    commands++;
  }

  String clients() {
    return ServerCommands.lines("connected_clients:" + open, "blocked_clients:" + blocked);
  }

  String stats() {
    return ServerCommands.lines(
        "total_connections_received:" + connections, "total_commands_processed:" + commands);
  }
}
