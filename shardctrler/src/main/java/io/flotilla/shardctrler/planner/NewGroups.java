package io.flotilla.shardctrler.planner;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Creates the first groups, and more as the cluster or its data grows. */
final class NewGroups {
  /** Divides evenly over 1, 2, 3, 4 and 6 nodes: a small cluster grows without shard moves. */
  private static final int FIRST_GROUPS = 12;

  private static final int GROUPS_PER_NODE = 2;

  /** With fewer shards in a group, one shard more makes the groups too unequal. */
  private static final int SHARDS_PER_GROUP_MIN = 4;

  private NewGroups() {}

  static void plan(ClusterFacts facts, PlannedPlacement layout) {
    List<Integer> nodes =
        facts.dataNodes().stream()
            .filter(node -> facts.groupsMade() == 0 || !layout.isAboveQuota(node))
            .toList();
    // Stored data must not move into a group with too few replicas.
    if (facts.processes(nodes.stream()) < (facts.groupsMade() == 0 ? 1 : facts.replicas())) {
      return;
    }
    int missing = wanted(facts, nodes.size()) - facts.groupsMade();
    for (int i = 0; i < missing; i++) {
      List<Integer> left = new ArrayList<>(nodes);
      List<Integer> chosen = new ArrayList<>();
      while (chosen.size() < facts.replicas() && !left.isEmpty()) {
        Integer best = Collections.min(left, layout.preference(chosen, 0));
        left.removeIf(node -> facts.node(node).process() == facts.node(best).process());
        chosen.add(best);
      }
      layout.create(facts.nextGid() + i, chosen.stream().sorted().toList());
    }
  }

  private static int wanted(ClusterFacts facts, int nodes) {
    int wanted = Math.max(GROUPS_PER_NODE * nodes, facts.groupsMade() == 0 ? FIRST_GROUPS : 0);
    int limit = Math.max(facts.shards() / SHARDS_PER_GROUP_MIN, Math.min(facts.shards(), nodes));
    return Math.max(Math.min(wanted, limit), Sizes.groupsNeeded(facts));
  }
}
