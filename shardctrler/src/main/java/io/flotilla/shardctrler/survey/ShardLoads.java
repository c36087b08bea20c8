package io.flotilla.shardctrler.survey;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.internal.v1.ReplicasResponse;
import io.flotilla.internal.v1.ShardLoad;
import io.flotilla.shardctrler.rebalance.Load;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The shard loads that all nodes reported, summed. Immutable. */
public final class ShardLoads {
  /** A shard is hot if it has at least this multiple of the average operations. */
  private static final long HOT_TIMES = 4;

  /** The most hot shards that are reported. */
  private static final int HOT_MAX = 5;

  /** A shard with less than one operation per second is never hot. */
  private static final long HOT_OPERATIONS_MIN = 60;

  private final List<Load> byShard;
  private final TreeMap<Integer, Load> byGroup = new TreeMap<>();
  private final SortedSet<Integer> heard;

  private ShardLoads(ShardMap map, List<Load> byShard, SortedSet<Integer> heard) {
    this.byShard = byShard;
    this.heard = heard;
    for (int shard = 0; shard < byShard.size(); shard++) {
      byGroup.merge(map.shard(shard).owner(), byShard.get(shard), Load::plus);
    }
  }

  /** From the answers of nodes about their replicas. */
  public static ShardLoads of(ShardMap map, SortedMap<Integer, ReplicasResponse> answers) {
    List<Load> byShard = new ArrayList<>(Collections.nCopies(map.shardCount(), Load.NONE));
    TreeSet<Integer> heard = new TreeSet<>();
    for (ReplicasResponse replicas : answers.values()) {
      replicas.getReplicasList().stream()
          .filter(ReplicaStatus::getLeader)
          .forEach(replica -> heard.add(replica.getGid()));
      for (ShardLoad load : replicas.getLoadsList()) {
        if (load.getShard() >= 0 && load.getShard() < byShard.size()) {
          byShard.set(
              load.getShard(),
              byShard.get(load.getShard()).plus(new Load(load.getOperations(), load.getBytes())));
        }
      }
    }
    return new ShardLoads(map, byShard, heard);
  }

  /** Names the disks that are above their quota or full, by node, from the same answers. */
  public static SortedMap<Integer, String> shortages(SortedMap<Integer, ReplicasResponse> answers) {
    TreeMap<Integer, String> byNode = new TreeMap<>();
    answers.forEach((node, answer) -> byNode.put(node, answer.getNoSpace()));
    byNode.values().removeIf(String::isEmpty);
    return byNode;
  }

  /** Names the first of those disks. */
  public static Optional<String> shortage(SortedMap<Integer, ReplicasResponse> answers) {
    return shortages(answers).values().stream().findFirst();
  }

  /** One warning for each of those disks, and for the first stalled replica of each node. */
  public static List<String> diskWarnings(SortedMap<Integer, ReplicasResponse> answers) {
    List<String> lines = new ArrayList<>();
    for (String disk : shortages(answers).values()) {
      lines.add(disk + "; delete data, add a node or free space there");
    }
    for (ReplicasResponse answer : answers.values()) {
      answer.getReplicasList().stream()
          .map(ReplicaStatus::getStalled)
          .filter(words -> !words.isEmpty())
          .findFirst()
          .ifPresent(lines::add);
    }
    return lines;
  }

  public List<Load> byShard() {
    return byShard;
  }

  public Load ofGroup(int gid) {
    return byGroup.getOrDefault(gid, Load.NONE);
  }

  /** Whether the group's leader responded. */
  public boolean isKnown(int gid) {
    return heard.contains(gid);
  }

  /** The shards with far more operations than average, hottest first. */
  public List<Integer> hot() {
    long all = byShard.stream().mapToLong(Load::operations).sum();
    long least = Math.max(HOT_OPERATIONS_MIN, HOT_TIMES * all / byShard.size());
    return IntStream.range(0, byShard.size())
        .boxed()
        .filter(shard -> byShard.get(shard).operations() >= least)
        .sorted(Comparator.comparingLong((Integer shard) -> -byShard.get(shard).operations()))
        .limit(HOT_MAX)
        .toList();
  }
}
