package io.flotilla.client.coordination;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;

/**
 * Lets the contenders of one client join each lock's queue a few at a time, in their order. Owned
 * by the loop.
 *
 * <p>A contender that is overtaken between the grant of its lease and the write of its key must
 * read the keys of all that have joined meanwhile; see {@link LockQueue}. Calls overtake each other
 * even within one client, so 400 threads that join at once would each read hundreds of keys. Here,
 * that cost depends on the number of clients, and not on that of the waiters.
 */
final class Turnstile {
  /** Joining takes two writes and a handover one, so a single lane would slow a busy lock. */
  private static final int LANES = 4;

  /** By the name of the lock, for as long as anybody is in the line. */
  private final Map<String, Line> lines = new TreeMap<>();

  private static final class Line {
    final SequencedSet<Pass> waiting = new LinkedHashSet<>();
    final SequencedSet<Pass> joining = new LinkedHashSet<>();
  }

  /** One attempt to join. */
  final class Pass {
    private final String name;
    private final Line line;
    private final Runnable join;

    private Pass(String name, Line line, Runnable join) {
      this.name = name;
      this.line = line;
      this.join = join;
    }

    /** Joins now if it still waits. It takes no lane, so a hurried crowd starves nobody. */
    void hurry() {
      if (line.waiting.remove(this)) {
        join.run();
      }
    }

    /** It has joined, or no longer wants to. */
    void end() {
      if (line.waiting.remove(this) || line.joining.remove(this)) {
        admit(LANES);
      }
    }

    /** All others try at once, or an outage would take a deadline for each of them. */
    void fail() {
      if (line.joining.remove(this)) {
        admit(Integer.MAX_VALUE);
      }
    }

    private void admit(int lanes) {
      while (!line.waiting.isEmpty() && line.joining.size() < lanes) {
        Pass next = line.waiting.removeFirst();
        line.joining.add(next);
        next.join.run();
      }
      if (line.joining.isEmpty()) {
        lines.remove(name);
      }
    }
  }

  /** Runs {@code join} in its turn, which may be at once. It must not call back. */
  Pass enter(String name, Runnable join) {
    Pass pass = new Pass(name, lines.computeIfAbsent(name, _ -> new Line()), join);
    pass.line.waiting.add(pass);
    pass.admit(LANES);
    return pass;
  }

  /** Forgets all contenders, whose calls a restart of the client has failed. */
  void clear() {
    lines.clear();
  }
}
