package io.flotilla.shardctrler.routing;

import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.v1.WatchRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** Long polls that wait for a newer map. Owned by the loop. */
public final class MapWatchers {
  /** The longest time a poll is held. It is short, so that a lost leader is noticed soon. */
  static final long HOLD_NANOS_MAX = 5_000_000_000L;

  /** The most waiting polls. Further ones get BUSY. */
  static final int WAITING_MAX = 10_000;

  /** Polls answered in one turn of the loop. */
  private static final int RELEASED_MAX = 256;

  private final EventLoop loop;
  private final MapFeed feed;
  private final LinkedHashSet<Waiting> waiting = new LinkedHashSet<>();

  public MapWatchers(EventLoop loop, MapFeed feed) {
    this.loop = loop;
    this.feed = feed;
  }

  /** Responds when there is a newer map, or without a map on timeout. */
  public void await(WatchRequest request, long remainingNanos, RpcReply reply) {
    long after = request.getAfterVersion();
    if (after < 0) {
      reply.fail(Failures.invalid("after_version must be below 2^63"));
    } else if (feed.version() > after) {
      reply.answer(feed.since(request.getKnownCluster(), after));
    } else if (request.getAtOnce()) {
      reply.answer(feed.nothingNew());
    } else if (waiting.size() >= WAITING_MAX) {
      reply.fail(Failures.busy("too many watchers"));
    } else {
      Waiting one = new Waiting(request.getKnownCluster().equals(feed.cluster()), after, reply);
      waiting.add(one);
      // Leave time for the response to reach the caller.
      long hold = Math.min(HOLD_NANOS_MAX, remainingNanos / 4 * 3);
      one.timeout = Optional.of(loop.schedule(hold, one::giveUp));
    }
  }

  /** Releases the polls that wait for {@code map}, if it is new. */
  public void offer(ShardMap map) {
    if (map.version() > feed.version()) {
      feed.offer(map);
      releaseOverdue();
    }
  }

  public MapFeed feed() {
    return feed;
  }

  private void releaseOverdue() {
    List<Waiting> overdue =
        waiting.stream().filter(one -> one.after < feed.version()).limit(RELEASED_MAX).toList();
    overdue.forEach(Waiting::release);
    if (overdue.size() == RELEASED_MAX) {
      loop.execute(this::releaseOverdue);
    }
  }

  /** Fails all polls, because this node lost leadership or knows no leader. */
  public void dismiss() {
    List<Waiting> all = List.copyOf(waiting);
    waiting.clear();
    for (Waiting one : all) {
      one.timeout.ifPresent(Timeout::cancel);
      one.reply.fail(Failures.unavailable("the controller has no known leader"));
    }
  }

  private final class Waiting {
    private final boolean takesChanges;
    private final long after;
    private final RpcReply reply;
    private Optional<Timeout> timeout = Optional.empty();

    Waiting(boolean takesChanges, long after, RpcReply reply) {
      this.takesChanges = takesChanges;
      this.after = after;
      this.reply = reply;
    }

    void release() {
      if (waiting.remove(this)) {
        timeout.ifPresent(Timeout::cancel);
        reply.answer(feed.since(takesChanges ? feed.cluster() : "", after));
      }
    }

    /**
     * Responds without a map. Most polls end here, the map is large, and the caller has it already.
     */
    void giveUp() {
      if (waiting.remove(this)) {
        reply.answer(feed.nothingNew());
      }
    }
  }
}
