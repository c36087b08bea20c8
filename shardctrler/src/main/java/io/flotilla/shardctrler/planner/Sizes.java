package io.flotilla.shardctrler.planner;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The bytes of keys and values in a cluster, and what follows from them: the number of groups, and
 * warnings while there is still time to act. docs/run/resources.md explains the limits.
 *
 * @param groupBytes what a group should hold on average
 * @param shardBytes by shard, as far as their leaders have reported
 */
public record Sizes(long groupBytes, SortedMap<Integer, Long> shardBytes) {
  /** A replica of this size is copied in under three minutes at 50 MB/s. */
  public static final long GROUP_BYTES = 8L << 30;

  /** Whole shards make a group up to twice as large as the average. */
  private static final int GROUP_FACTOR = 4;

  private static final int SHARD_FACTOR = 2;

  /** Three quarters of what Linux lets a process map by default, in values files of 16 MiB. */
  private static final long NODE_BYTES = 768L << 30;

  /** More groups than this would leave the controller none for its operator. */
  private static final int GROUPS_MAX = 4_000;

  private static final double GIB = 1 << 30;

  /**
   * The groups that the data needs. A shard that is a group's size or more counts as one group,
   * because further groups could not take any of it.
   */
  static int groupsNeeded(ClusterFacts facts) {
    long size = facts.sizes().groupBytes;
    long bytes =
        facts.sizes().shardBytes.values().stream().mapToLong(each -> Math.min(each, size)).sum();
    return (int) Math.min(GROUPS_MAX, -Math.floorDiv(-bytes, size));
  }

  /** At most one line each for the groups and the shards, and one for each process. */
  public static List<String> warnings(ClusterFacts facts, boolean isAutomatic) {
    long size = facts.sizes().groupBytes;
    List<String> lines = new ArrayList<>();
    facts.sizes().shardBytes.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .filter(largest -> largest.getValue() / SHARD_FACTOR > size)
        .ifPresent(largest -> lines.add(aboutShard(largest.getKey(), largest.getValue())));
    Warnings.aboutGroups(
            facts,
            group -> group.bytes() / GROUP_FACTOR > size,
            "over 4 times placement.group-size, so a replica takes long to copy; "
                + (isAutomatic
                    ? "move shards to smaller groups with 'ctl move'"
                    : "run 'ctl placement enable' or 'ctl join'"))
        .ifPresent(lines::add);
    // The nodes of a process share its mappings, so its first node stands for all of them.
    TreeMap<Integer, Long> nodeBytes = new TreeMap<>();
    for (GroupFacts group : facts.groups()) {
      group
          .nodes()
          .forEach(
              node -> nodeBytes.merge(facts.node(node).process(), group.fileBytes(), Long::sum));
    }
    nodeBytes.entrySet().stream()
        .filter(node -> node.getValue() > NODE_BYTES)
        .forEach(node -> lines.add(aboutNode(node.getKey(), node.getValue())));
    return lines;
  }

  private static String aboutShard(int shard, long bytes) {
    return String.format(
        Locale.ROOT,
        "shard %d holds %.1f GiB, over twice placement.group-size, and cannot be split; spread its"
            + " keys over more {tags}, or restore a backup into a cluster with more shards",
        shard,
        bytes / GIB);
  }

  private static String aboutNode(int node, long bytes) {
    return String.format(
        Locale.ROOT,
        "the process of node %d holds %.0f GiB, and may run out of file mappings from 1,024 on; add"
            + " a machine",
        node,
        bytes / GIB);
  }
}
