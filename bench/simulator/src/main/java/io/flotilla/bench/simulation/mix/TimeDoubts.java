package io.flotilla.bench.simulation.mix;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Replies;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.cluster.ReplicaViews;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.bench.simulation.judge.Judge;
import io.flotilla.bench.simulation.judge.ObservedReplica;
import io.flotilla.bench.simulation.model.Allowances;
import io.flotilla.raft.GroupStatus;
import io.flotilla.shardkv.rules.Phase;
import io.flotilla.shardkv.rules.ShardListener;
import io.flotilla.shardkv.rules.ShardState;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.service.Operations;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Shows the {@link Allowances} what makes a leader unsure of the time, and what an outage is. */
public final class TimeDoubts implements Judge {
  private static final String CLOCK_READ = "flotilla.internal.v1.Clock/Read";
  private static final long MILLI = 1_000_000;

  /** Renewals wait for the voters' clocks, so missing them for longer than this is an outage. */
  private static final long MISSED_CLOCK_MILLIS_MAX = 1_000;

  /** A move that pauses its shard for a second is an outage; a fast clock measures that sooner. */
  private static final long PAUSE_MILLIS_MAX = 995;

  private final SimCluster cluster;
  private final Allowances allowances;
  private final Map<Integer, TimedReads> readsByNode = new TreeMap<>();
  private final Map<Integer, Long> lastOutageByGid = new TreeMap<>();
  private final Map<Long, Long> frozenSinceByMove = new TreeMap<>();
  private final Set<Long> arrivedMoves = new TreeSet<>();

  public TimeDoubts(SimCluster cluster, Allowances allowances) {
    this.cluster = cluster;
    this.allowances = allowances;
    cluster.simulation().trace().listen(this::happened);
    cluster.nodes().forEach(node -> node.wrapRpc((rpc, loop) -> timedReads(node, rpc, loop)));
  }

  private Rpc timedReads(ClusterNode node, Rpc rpc, EventLoop loop) {
    TimedReads reads = new TimedReads(node, rpc, loop);
    readsByNode.put(node.id(), reads);
    return reads;
  }

  @Override
  public void opened(ObservedReplica replica) {
    if (replica.view instanceof ReplicaViews.OfGroup group) {
      group.machine().listeners().onShard(new Moves(replica.group.gid()));
    }
  }

  @Override
  public void changed(ObservedReplica replica, GroupStatus before) {
    if (!replica.isController() && replica.status().leader() != before.leader()) {
      allowances.outageEnds(cluster.trueMillis());
    } else if (replica.status().isLeader()
        && !replica.status().membership().equals(before.membership())
        && missesAClock(replica.group.gid())) {
      // Other voters end the wait for a clock, although that clock has not answered.
      outageEnds(replica.group.gid(), cluster.trueMillis());
    }
  }

  private boolean missesAClock(int gid) {
    return readsByNode.values().stream()
        .anyMatch(reads -> reads.missesAClock() && reads.led().contains(gid));
  }

  private void happened(String node, String label, long nanos) {
    if (label.equals("clock jump")) {
      long now = cluster.trueMillis();
      allowances.clockWrong(now, now, nanos / MILLI + 1);
      allowances.outageEnds(now);
    } else if (label.equals("paused")) {
      allowances.outageEnds(cluster.trueMillis() + nanos / MILLI);
    }
  }

  /** A group shares its outages among all its shards. */
  private void outageEnds(int gid, long millis) {
    BitSet held = new BitSet();
    for (ClusterNode node : cluster.nodes()) {
      node.operations()
          .flatMap(operations -> operations.group(gid))
          .map(OpenGroup::machine)
          .ifPresent(
              machine ->
                  IntStream.range(0, machine.shardBound())
                      .filter(shard -> machine.shard(shard).phase() != Phase.ABSENT)
                      .forEach(held::set));
    }
    allowances.outageEnds(held::get, lastOutageByGid.merge(gid, millis, Math::max));
  }

  /** The shard brings the outages of its source, also those that have not ended. */
  private void arrived(int gid, int shard, ShardState.Transit transit) {
    long now = cluster.trueMillis();
    boolean isOngoing =
        now - frozenSinceByMove.getOrDefault(transit.move(), now) > PAUSE_MILLIS_MAX
            || missesAClock(transit.peer());
    outageEnds(gid, isOngoing ? now : allowances.outageOfMoving(shard, now));
  }

  /** Follows the moves of one replica. */
  private final class Moves implements ShardListener {
    private final int gid;
    private final long openedMillis = cluster.trueMillis();
    private final Map<Integer, Long> pausedSince = new TreeMap<>();

    Moves(int gid) {
      this.gid = gid;
    }

    @Override
    public void changed(int shard, ShardState before, ShardState after) {
      long now = cluster.trueMillis();
      if (isPaused(after) && !isPaused(before)) {
        pausedSince.put(shard, now);
        if (after.phase() == Phase.FROZEN) {
          frozenSinceByMove.putIfAbsent(after.transit().move(), now);
        } else if (arrivedMoves.add(after.transit().move())) {
          arrived(gid, shard, after.transit());
        }
      } else if (isPaused(before) && after.phase().serves()) {
        if (now - pausedSince.getOrDefault(shard, openedMillis) > PAUSE_MILLIS_MAX) {
          outageEnds(gid, now);
        }
      }
    }

    private static boolean isPaused(ShardState state) {
      return state.phase() == Phase.FROZEN || state.phase() == Phase.READY;
    }
  }

  /** Measures each reading of a clock, until the asking node's loop has the answer. */
  private final class TimedReads implements Rpc {
    private final ClusterNode node;
    private final Rpc rpc;
    private final EventLoop loop;

    /** For each address, when the first of its unanswered readings began. */
    private final TreeMap<String, Long> missedSince = new TreeMap<>();

    TimedReads(ClusterNode node, Rpc rpc, EventLoop loop) {
      this.node = node;
      this.rpc = rpc;
      this.loop = loop;
    }

    @Override
    public void ask(
        String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
      rpc.ask(
          address,
          method,
          request,
          timeoutNanos,
          method.equals(CLOCK_READ) ? timed(address, reply) : reply);
    }

    private RpcReply timed(String address, RpcReply reply) {
      long asked = cluster.trueMillis();
      missedSince.putIfAbsent(address, asked);
      return Replies.of(
          answer -> {
            reply.answer(answer);
            loop.execute(() -> answered(address, asked));
          },
          reply::fail);
    }

    private void answered(String address, long askedMillis) {
      long now = cluster.trueMillis();
      allowances.clockRead(askedMillis, now);
      if (now - missedSince.getOrDefault(address, askedMillis) > MISSED_CLOCK_MILLIS_MAX) {
        led().forEach(gid -> outageEnds(gid, now));
      }
      missedSince.remove(address);
    }

    boolean missesAClock() {
      long now = cluster.trueMillis();
      return missedSince.values().stream().anyMatch(since -> now - since > MISSED_CLOCK_MILLIS_MAX);
    }

    /** Only the leases of the groups that the node leads wait for its readings. */
    List<Integer> led() {
      List<Integer> gids = new ArrayList<>();
      for (OpenGroup group : node.operations().map(Operations::groups).orElse(List.of())) {
        if (group.isLedHere()) {
          gids.add(group.raft().id().gid());
        }
      }
      return gids;
    }

    @Override
    public RpcStream open(String address, String method, RpcStream.Listener listener) {
      return rpc.open(address, method, listener);
    }
  }
}
