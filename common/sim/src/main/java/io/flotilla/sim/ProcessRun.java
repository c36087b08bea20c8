package io.flotilla.sim;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * One run of a process, from its start to its death.
 *
 * <p>Every task, timer and connection belongs to a run. Those of a run that has ended never
 * execute, so nothing leaks across a crash.
 */
final class ProcessRun {
  final String name;
  final int ordinal;
  final SharedConnections shared = new SharedConnections();
  private final Set<Connection> connections = new LinkedHashSet<>();
  private long diedAtNanos = Long.MAX_VALUE;
  private boolean silent;

  /** A connection to another process; it is notified when that process dies. */
  interface Connection {
    /** {@code dead} has ended; {@code silently} if no reset packet was sent. */
    void ended(ProcessRun dead, boolean silently);

    /** The pair of nodes may no longer be able to talk; check after a keepalive. */
    void cut(int from, int to);

    /** If this is the calling side, the connection loses everything from now on. */
    default void drop() {}
  }

  ProcessRun(String name, int ordinal) {
    this.name = name;
    this.ordinal = ordinal;
  }

  boolean isAlive() {
    return diedAtNanos == Long.MAX_VALUE;
  }

  /** Whether the process still ran at {@code timeNanos}: what it did later never happened. */
  boolean livedAt(long timeNanos) {
    return timeNanos <= diedAtNanos;
  }

  /** Whether its machine is off, so that not even a refusal comes back. */
  boolean isSilent() {
    return silent;
  }

  void keep(Connection connection) {
    connections.add(connection);
  }

  void forget(Connection connection) {
    connections.remove(connection);
  }

  List<Connection> connections() {
    return new ArrayList<>(connections);
  }

  void end(long nowNanos, boolean silently) {
    diedAtNanos = nowNanos;
    silent = silently;
    List<Connection> told = connections();
    connections.clear();
    for (Connection connection : told) {
      connection.ended(this, silently);
    }
  }
}
