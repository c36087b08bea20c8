package io.flotilla.shardctrler.service;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.v1.QueryResponse;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Long polls that wait for a newer map. Owned by the loop. */
final class Watchers {
  /** The longest time a poll is held. It is short, so that a lost leader is noticed soon. */
  static final long HOLD_NANOS_MAX = 5_000_000_000L;

  /** The most waiting polls. Further ones get BUSY. */
  static final int WAITING_MAX = 10_000;

  /** Polls answered in one turn of the loop. */
  private static final int RELEASED_MAX = 256;

  private final EventLoop loop;
  private final LongSupplier version;
  private final Supplier<ByteString> map;
  private final Supplier<String> cluster;
  private final LinkedHashSet<Waiting> waiting = new LinkedHashSet<>();
  private ByteString encoded = ByteString.EMPTY;
  private long encodedVersion = -1;
  private long appliedVersion = -1;

  /**
   * @param version supplies the latest map version
   * @param map supplies the latest map as a response
   * @param cluster supplies the cluster id
   */
  Watchers(
      EventLoop loop, LongSupplier version, Supplier<ByteString> map, Supplier<String> cluster) {
    this.loop = loop;
    this.version = version;
    this.map = map;
    this.cluster = cluster;
  }

  /** Responds when there is a map newer than {@code after}, or without a map on timeout. */
  void await(long after, long remainingNanos, RpcReply reply) {
    if (after < 0) {
      reply.fail(Failures.invalid("after_version must be below 2^63"));
    } else if (version.getAsLong() > after) {
      reply.answer(latest());
    } else if (waiting.size() >= WAITING_MAX) {
      reply.fail(Failures.busy("too many watchers"));
    } else {
      Waiting one = new Waiting(after, reply);
      waiting.add(one);
      // Leave time for the response to reach the caller.
      long hold = Math.min(HOLD_NANOS_MAX, remainingNanos / 4 * 3);
      one.timeout = Optional.of(loop.schedule(hold, one::giveUp));
    }
  }

  /** Called after entries were applied. */
  void onApplied() {
    if (version.getAsLong() != appliedVersion) {
      appliedVersion = version.getAsLong();
      releaseOverdue();
    }
  }

  private void releaseOverdue() {
    List<Waiting> overdue =
        waiting.stream().filter(one -> one.after < appliedVersion).limit(RELEASED_MAX).toList();
    overdue.forEach(Waiting::release);
    if (overdue.size() == RELEASED_MAX) {
      loop.execute(this::releaseOverdue);
    }
  }

  /** Encodes each version once for all waiting polls. */
  private ByteString latest() {
    long now = version.getAsLong();
    if (now != encodedVersion) {
      encodedVersion = now;
      encoded = map.get();
    }
    return encoded;
  }

  /** Fails all polls, because this node lost leadership or knows no leader. */
  void dismiss() {
    List<Waiting> all = List.copyOf(waiting);
    waiting.clear();
    for (Waiting one : all) {
      one.timeout.ifPresent(Timeout::cancel);
      one.reply.fail(Failures.unavailable("the controller has no known leader"));
    }
  }

  private final class Waiting {
    private final long after;
    private final RpcReply reply;
    private Optional<Timeout> timeout = Optional.empty();

    Waiting(long after, RpcReply reply) {
      this.after = after;
      this.reply = reply;
    }

    void release() {
      if (waiting.remove(this)) {
        timeout.ifPresent(Timeout::cancel);
        reply.answer(latest());
      }
    }

    /**
     * Responds without a map. Most polls end here, the map is large, and the caller has it already.
     */
    void giveUp() {
      if (waiting.remove(this)) {
        reply.answer(QueryResponse.newBuilder().setCluster(cluster.get()).build().toByteString());
      }
    }
  }
}
