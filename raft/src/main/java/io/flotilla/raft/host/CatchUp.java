package io.flotilla.raft.host;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.ReadResult;
import java.util.List;
import java.util.TreeSet;

/**
 * Reports when a restarted node has caught up in all its groups. Until then a majority that
 * includes it must wait, so no other node should be stopped. Owned by the loop.
 */
public final class CatchUp {
  private static final long POLL_NANOS = 50_000_000;

  /** Longer than an election. After this, groups without a leader are not waited for. */
  private static final long GRACE_NANOS = 5_000_000_000L;

  private final EventLoop loop;
  private final RaftHost host;
  private final Runnable then;
  private final long graceEndNanos;
  private final TreeSet<GroupId> asked = new TreeSet<>();
  private final TreeSet<GroupId> current = new TreeSet<>();

  private CatchUp(EventLoop loop, RaftHost host, Runnable then) {
    this.loop = loop;
    this.host = host;
    this.then = then;
    this.graceEndNanos = loop.nanoTime() + GRACE_NANOS;
  }

  /** Calls {@code then} once, on the loop. */
  public static void await(EventLoop loop, RaftHost host, Runnable then) {
    new CatchUp(loop, host, then).poll();
  }

  private void poll() {
    List<GroupId> open = host.groups();
    open.forEach(this::ask);
    boolean isInGrace = loop.nanoTime() - graceEndNanos < 0;
    boolean isBehind =
        (isInGrace && !host.unopened().isEmpty())
            || open.stream().anyMatch(id -> !current.contains(id) && (isInGrace || isLed(id)));
    if (isBehind) {
      loop.schedule(POLL_NANOS, this::poll);
    } else {
      then.run();
    }
  }

  /** A read is granted when this replica has applied what was committed when it was asked for. */
  private void ask(GroupId id) {
    if (!current.contains(id) && asked.add(id)) {
      host.readAnywhere(
          id,
          result -> {
            asked.remove(id);
            if (result instanceof ReadResult.Ready) {
              current.add(id);
            }
          });
    }
  }

  private boolean isLed(GroupId id) {
    return host.status(id).filter(status -> status.leader() != 0).isPresent();
  }
}
