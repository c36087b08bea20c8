package io.flotilla.shardkv.expiry;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.WallClock;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.ClockResponse;
import io.flotilla.raft.RaftGroup;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.shardkv.rules.Now;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads the wall clocks of other nodes, and carries each reading on with the monotonic clock. A
 * node is asked at most once a second, and only while a group needs the time. The calls bypass
 * Raft, so a quiescent group stays quiescent. Owned by the loop.
 */
public final class VoterClocks implements GroupTime {
  private static final String METHOD = "flotilla.internal.v1.Clock/Read";
  private static final long MILLI_NANOS = 1_000_000;
  private static final long REFRESH_NANOS = 1_000 * MILLI_NANOS;
  private static final long CALL_NANOS = 2_000 * MILLI_NANOS;
  private static final long VALID_NANOS = 5_000 * MILLI_NANOS;

  /** If a majority agrees this closely, the other clocks are not awaited. */
  private static final long AGREEMENT_MILLIS = 100;

  private final NodeAccess node;
  private final EventLoop loop;
  private final WallClock clock;
  private final TreeMap<Integer, Peer> peers = new TreeMap<>();

  public VoterClocks(NodeAccess node, WallClock clock) {
    this.node = node;
    this.loop = node.seams().loop();
    this.clock = clock;
  }

  /** Offers this node's clock to the others. */
  public void bind(RpcServer server) {
    server.bind(
        METHOD,
        (call, reply) ->
            reply.answer(
                ClockResponse.newBuilder().setNowMs(clock.millis()).build().toByteString()));
  }

  @Override
  public long localMillis() {
    return clock.millis();
  }

  @Override
  public Optional<Now> now(RaftGroup<?> group) {
    long nanos = loop.nanoTime();
    List<Integer> voters = group.status().membership().voters();
    List<Now> readings = new ArrayList<>(voters.size());
    boolean isComplete = true;
    for (int voter : voters) {
      // SAFETY time-of-the-voters: the leader's own clock may be the wrong one
      if (voter == group.replica()) {
        long millis = clock.millis();
        readings.add(new Now(millis, millis + 1));
      } else {
        Peer peer = peers.computeIfAbsent(ReplicaNumber.node(voter), Peer::new);
        Optional<Now> reading = peer.read(nanos);
        reading.ifPresent(readings::add);
        isComplete &= reading.isPresent() || peer.isUnreachable(nanos);
      }
    }
    Optional<Now> median = ClockQuorum.median(readings, voters.size());
    return isComplete
        ? median
        : median.filter(now -> now.latest() - now.earliest() <= AGREEMENT_MILLIS);
  }

  /** A clock showed {@code millis} at some moment between the request and its answer. */
  private record Sample(long millis, long askedNanos, long answeredNanos) {
    /** The upper bound allows for two roundings. */
    Now at(long nanos) {
      return new Now(
          millis + (nanos - answeredNanos) / MILLI_NANOS,
          millis + (nanos - askedNanos) / MILLI_NANOS + 2);
    }
  }

  private final class Peer {
    private final int id;
    private Optional<Sample> sample = Optional.empty();
    private long askedNanos = loop.nanoTime() - VALID_NANOS;
    private long failedNanos = askedNanos - VALID_NANOS;
    private boolean isAsking;

    Peer(int id) {
      this.id = id;
    }

    Optional<Now> read(long nanos) {
      if (!isAsking && nanos - askedNanos >= REFRESH_NANOS) {
        isAsking = true;
        askedNanos = nanos;
        node.find(id).ifPresentOrElse(this::ask, this::failed);
      }
      return sample
          .filter(last -> nanos - last.askedNanos() < VALID_NANOS)
          .map(last -> last.at(nanos));
    }

    boolean isUnreachable(long nanos) {
      return nanos - failedNanos < VALID_NANOS;
    }

    private void ask(NodeAddress address) {
      node.seams()
          .rpc()
          .ask(
              address.client(),
              METHOD,
              ByteString.EMPTY,
              CALL_NANOS,
              Replies.parsing(
                  ClockResponse.parser(),
                  response -> loop.execute(() -> answered(response.getNowMs())),
                  failure -> loop.execute(this::failed)));
    }

    private void answered(long millis) {
      isAsking = false;
      long nanos = loop.nanoTime();
      sample = Optional.of(new Sample(millis, askedNanos, nanos));
      Now reading = sample.get().at(nanos);
      long local = clock.millis();
      long skew = Math.max(0, Math.max(reading.earliest() - local, local - reading.latest()));
      node.seams().meter().observe("flotilla_expiry_clock_skew_seconds", skew / 1e3);
    }

    private void failed() {
      isAsking = false;
      failedNanos = loop.nanoTime();
    }
  }
}
