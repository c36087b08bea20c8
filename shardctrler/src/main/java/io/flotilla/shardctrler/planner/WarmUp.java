package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Spreads the leaderships that a node gains over some time. A new process is slow until its JVM has
 * compiled the code of a leader, and one group is enough to make it do so. An idle cluster does not
 * wait, because nothing would warm up and nobody would notice.
 */
public final class WarmUp {
  /** A node gets its whole share within this time. */
  private static final long SHARE_NANOS = 40_000_000_000L;

  /** 100 operations a second. */
  private static final long BUSY_OPERATIONS_MIN = 6_000;

  private WarmUp() {}

  /** The least time between two leaderships for one node. */
  public static long gapNanos(ClusterFacts facts) {
    // While load is being spread, counts only hand light groups to nodes that were busy.
    return isBusy(facts) && !facts.load().isSpreading()
        ? SHARE_NANOS * facts.dataNodes().size() / facts.dataGroups().size()
        : 0;
  }

  /**
   * The groups whose leaders should stay until a step moves them. Left alone, they would all return
   * to the node that they prefer at once, as soon as it is back.
   */
  public static List<GroupFacts> groupsToHold(ClusterFacts facts, List<PlacementStep> steps) {
    Set<Integer> awaited = receivers(steps);
    List<Integer> silent = facts.silentHolders().stream().map(NodeFacts::id).toList();
    // While a second process is silent, no step would give the first its leaderships back.
    if (facts.processes(silent.stream()) == 1) {
      awaited.addAll(silent);
    }
    if (awaited.isEmpty() || !isBusy(facts)) {
      return List.of();
    }
    return facts.dataGroups().stream()
        .filter(group -> group.leader() != 0 && !awaited.contains(group.leader()))
        .filter(group -> group.nodes().stream().anyMatch(awaited::contains))
        .toList();
  }

  /** One line for each node whose leaderships take their time. */
  static List<String> waiting(ClusterFacts facts, List<PlacementStep> steps) {
    return isBusy(facts)
        ? receivers(steps).stream()
            .map(node -> "node " + node + " gets its leaderships one by one, so that it warms up")
            .toList()
        : List.of();
  }

  private static Set<Integer> receivers(List<PlacementStep> steps) {
    TreeSet<Integer> nodes = new TreeSet<>();
    steps.stream()
        .filter(step -> step.cause() == Cause.LEADER_COUNT)
        .forEach(step -> nodes.add(step.target()));
    return nodes;
  }

  private static boolean isBusy(ClusterFacts facts) {
    return facts.dataGroups().stream().mapToLong(GroupFacts::operations).sum()
        >= BUSY_OPERATIONS_MIN;
  }
}
