package io.flotilla.shardkv.redis.port;

/** What INFO says about the connections and commands of both faces. Owned by the loop. */
final class Traffic {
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
