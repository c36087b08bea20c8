package io.flotilla.shardctrler.planner;

import java.util.List;
import java.util.TreeMap;

/**
 * How evenly the nodes hold the data, and which moves of replicas help or harm that.
 *
 * <p>A replica weighs its bytes above a floor, so small ones weigh nothing, and counts alone place
 * them. A node may weigh somewhat more than the average. The measure is the sum of the squares of
 * what the nodes weigh above that limit. A move that {@link #helps} lowers it, and one that it
 * {@link #allows} does not raise it, so moves for bytes and for counts cannot undo each other.
 */
final class ByteBalance {
  /** The floor is at least this part of {@code placement.group-size}, or 128 MiB by default. */
  private static final int GROUP_SIZE_PART = 64;

  /** It is also at least this part of the average group. */
  private static final int AVERAGE_GROUP_PART = 4;

  /** Sizes change all the time, so less than this part of a node's share is no difference. */
  private static final int SLACK_PART = 8;

  private final long floor;
  private final long slack;
  private final long limit;
  private final TreeMap<Integer, Long> weights = new TreeMap<>();

  ByteBalance(ClusterFacts facts) {
    List<GroupFacts> groups = facts.dataGroups();
    long average = groups.stream().mapToLong(GroupFacts::bytes).sum() / Math.max(1, groups.size());
    this.floor =
        Math.max(facts.sizes().groupBytes() / GROUP_SIZE_PART, average / AVERAGE_GROUP_PART);
    long all = groups.stream().mapToLong(group -> weight(group) * group.nodes().size()).sum();
    long share = all / Math.max(1, facts.dataNodes().size());
    this.slack = Math.max(floor, share / SLACK_PART);
    this.limit = share + slack / 2;
  }

  /** Adds replicas of the group to the node, or removes them if the number is negative. */
  void count(GroupFacts group, int node, int replicas) {
    add(node, replicas * weight(group));
  }

  void add(int node, long weight) {
    weights.merge(node, weight, Long::sum);
  }

  /** Groups that differ by less count as equally large. */
  long floor() {
    return floor;
  }

  /** How much more a replica weighs once it has grown by {@code more} bytes. */
  long growth(long bytes, long more) {
    return Math.max(floor, bytes + more) - Math.max(floor, bytes);
  }

  /** Whether the node stays within its share with so much more weight. */
  boolean takes(int node, long weight) {
    return weight == 0 || weightOn(node) + weight <= limit;
  }

  private long weight(GroupFacts group) {
    return Math.max(0, group.bytes() - floor);
  }

  long weightOn(int node) {
    return weights.getOrDefault(node, 0L);
  }

  /** Clearly above the limit, so that a node which counts have just filled gives nothing back. */
  boolean isOverloaded(int node) {
    return weightOn(node) > limit + slack / 2;
  }

  /** Whether the move is worth its copy: the target stays clearly below what the source had. */
  boolean helps(GroupFacts group, int from, int to) {
    return weight(group) > floor && weightOn(to) + weight(group) + slack <= weightOn(from);
  }

  /** Whether a move for the sake of load or counts leaves the bytes as even as they were. */
  boolean allows(GroupFacts group, int from, int to) {
    return weight(group) == 0 || weightOn(to) + weight(group) <= Math.max(limit, weightOn(from));
  }
}
