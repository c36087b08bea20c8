package io.flotilla.bench.simulation.workload;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.cluster.ClusterInit;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.Stamp;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.v1.GetRequest;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ScanRequest;
import java.util.random.RandomGenerator;

/**
 * Reads a shard from slow files just as its leader proposes to freeze it, and judges that a leader
 * answers only from a shard that it still serves.
 *
 * <p>Clients almost never hit this moment with a cold row. They also cannot see the shard's phase
 * at the time of the answer, so these reads are made inside the node.
 */
public final class ReadsAtFreeze {
  private static final long STALL_NANOS_MAX = 10_000_000L;
  private static final long DEADLINE_NANOS = 1_000_000_000L;
  private static final int PAGE_ROWS = 100;

  private final Keys keys;
  private final int shards;
  private final RandomGenerator random;

  public ReadsAtFreeze(SimCluster cluster, Keys keys) {
    this.keys = keys;
    this.shards = cluster.config().shards();
    this.random = cluster.simulation().random("reads at freeze");
  }

  /** Half of the moves are left alone, so that fast ones stay covered. */
  public void freezing(ClusterNode leader, Stamp move) {
    if (random.nextBoolean()) {
      leader.stallReads(ClusterInit.READERS, random.nextLong(STALL_NANOS_MAX));
      leader.execute(() -> readAll(leader, move.group().gid(), move.shard()));
    }
  }

  private void readAll(ClusterNode leader, int gid, int shard) {
    Operation.Builder read =
        Operation.newBuilder().setGroup(gid).setShard(shard).setShardCount(shards);
    ask(
        leader,
        read.setScan(ScanRequest.newBuilder().addShards(shard).setLimit(PAGE_ROWS)).build());
    for (Keys.Key each : keys.ofShard(shard, shards)) {
      ByteString key = ByteString.copyFromUtf8(each.name());
      ask(leader, read.setGet(GetRequest.newBuilder().setKey(key)).build());
    }
  }

  private static void ask(ClusterNode leader, Operation read) {
    long deadline = leader.nanoTime() + DEADLINE_NANOS;
    leader
        .operations()
        .ifPresent(node ->
            node.execute(read, deadline, outcome -> judge(node.nodeState(), read, outcome)));
  }

  private static void judge(NodeState node, Operation read, Outcome outcome) {
    if (outcome.hasGet() || outcome.getScan().getCoveredCount() > 0) {
      Phase phase =
          node.group(read.getGroup())
              .map(group -> group.machine().shard(read.getShard()).phase())
              .orElse(Phase.ABSENT);
      Check.that(
          phase.serves(),
          "only owners answer: a read of shard %d, which is %s",
          read.getShard(),
          phase);
    }
  }
}
