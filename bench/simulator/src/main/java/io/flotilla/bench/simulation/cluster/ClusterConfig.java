package io.flotilla.bench.simulation.cluster;

import io.flotilla.raft.RaftConfig;
import io.flotilla.raft.wal.WalConfig;
import io.flotilla.shardctrler.rebalance.MoveLimits;
import io.flotilla.shardctrler.service.ControllerConfig;
import io.flotilla.shardkv.rules.MoveSizes;
import io.flotilla.shardkv.store.resources.StoreSizes;
import java.util.random.RandomGenerator;

/**
 * The shape of a simulated cluster.
 *
 * @param nodes servers; the first three, or all if there are fewer, hold the controller
 * @param groups groups that join at the start, with gids from 1; they may all come later
 * @param replicas of each group
 * @param shards how many the keys are spread over
 * @param raft how groups behave
 * @param wal how logs are laid out
 * @param controller how the controller behaves
 * @param moves how much of a move is sent and remembered at once
 * @param store how much is kept in memory and in one file
 */
public record ClusterConfig(
    int nodes,
    int groups,
    int replicas,
    int shards,
    RaftConfig raft,
    WalConfig wal,
    ControllerConfig controller,
    MoveSizes moves,
    StoreSizes store) {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final int CONTROLLERS_MAX = 3;

  /** Small segments, with batches large enough for a piece of a moving shard. */
  private static final WalConfig WAL =
      new WalConfig(
          2 * MIB, 16 * KIB, MIB, 16 * KIB, 16 * KIB, 64L * KIB, 2, 16L * MIB, 10_000_000);

  /** Three nodes, one group. */
  public static ClusterConfig smallest() {
    return new ClusterConfig(
        3,
        1,
        3,
        16,
        raft(48 * KIB, 16 * KIB, false),
        WAL,
        ControllerConfig.DEFAULT,
        MoveSizes.DEFAULT,
        StoreSizes.DEFAULT);
  }

  /**
   * A random cluster: three to five nodes, two or three groups, frequent checkpoints, small move
   * pieces, little memory and small files. Half of the clusters use lease reads.
   */
  public static ClusterConfig drawn(RandomGenerator random) {
    int nodes = 3 + random.nextInt(3);
    int checkpoint = (2 << random.nextInt(4)) * KIB;
    return new ClusterConfig(
        nodes,
        2 + random.nextInt(2),
        3,
        16,
        raft(checkpoint, checkpoint / 4, random.nextBoolean()),
        WAL,
        new ControllerConfig(
            new MoveLimits(1 + random.nextInt(8), 1 + random.nextInt(2), 16), 60_000_000_000L),
        new MoveSizes(16 << random.nextInt(6), 60L << random.nextInt(6)),
        new StoreSizes((64L << random.nextInt(6)) * KIB, (1L << random.nextInt(8)) * KIB, 0)
            .warmAfter(1L << random.nextInt(16)));
  }

  /** The same with other numbers of nodes and groups. */
  public ClusterConfig with(int otherNodes, int otherGroups) {
    return new ClusterConfig(
        otherNodes, otherGroups, replicas, shards, raft, wal, controller, moves, store);
  }

  public ClusterConfig withReplicas(int other) {
    return new ClusterConfig(nodes, groups, other, shards, raft, wal, controller, moves, store);
  }

  public ClusterConfig withShards(int other) {
    return new ClusterConfig(nodes, groups, replicas, other, raft, wal, controller, moves, store);
  }

  public ClusterConfig with(RaftConfig other) {
    return new ClusterConfig(nodes, groups, replicas, shards, other, wal, controller, moves, store);
  }

  public ClusterConfig with(ControllerConfig other) {
    return new ClusterConfig(nodes, groups, replicas, shards, raft, wal, other, moves, store);
  }

  public ClusterConfig with(MoveSizes other) {
    return new ClusterConfig(nodes, groups, replicas, shards, raft, wal, controller, other, store);
  }

  public int controllers() {
    return Math.min(CONTROLLERS_MAX, nodes);
  }

  /** Checkpoints are so frequent that a log of a few kilobytes triggers several. */
  public static RaftConfig raft(long checkpointBytes, long tailBytes, boolean leases) {
    RaftConfig base = RaftConfig.DEFAULT;
    return new RaftConfig(
        base.heartbeatNanos(),
        base.electionMinNanos(),
        base.electionMaxNanos(),
        64,
        64 * KIB,
        8,
        256 * KIB,
        4L * MIB,
        tailBytes,
        checkpointBytes,
        base.maxWaitingReads(),
        leases);
  }
}
