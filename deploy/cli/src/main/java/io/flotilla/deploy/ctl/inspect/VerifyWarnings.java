package io.flotilla.deploy.ctl.inspect;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.internal.v1.NodeHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** What a comparison of the replicas has missed or run into, beside its result. Pure. */
final class VerifyWarnings {
  private VerifyWarnings() {}

  /** The groups are read in turn, so a shard can move to one that has been read already. */
  static List<String> ofShards(ShardMap atStart, ShardMap atEnd) {
    if (atStart.groups().isEmpty()) {
      return List.of("the cluster has no groups, so nothing was compared");
    }
    long moved =
        IntStream.range(0, atStart.shardCount())
            .filter(shard -> atStart.shard(shard).epoch() != atEnd.shard(shard).epoch())
            .count();
    return moved == 0
        ? List.of()
        : List.of(moved + " of the shards moved during the check, and may not have been compared");
  }

  /** A replica repairs the damage that the comparison runs into, and is then equal. */
  static List<String> ofNodes(NodeReports atStart, NodeReports atEnd) {
    List<String> lines = new ArrayList<>();
    Map<Integer, NodeHealth> before = atStart.byNode();
    Map<Integer, NodeHealth> after = atEnd.byNode();
    for (int node : atEnd.addresses().keySet()) {
      NodeHealth report = after.get(node);
      if (report == null) {
        lines.add("node " + node + " does not respond");
      } else if (report.getDamages() > before.getOrDefault(node, report).getDamages()) {
        lines.add("node " + node + " has found damage during the check; see 'ctl events'");
      }
    }
    return lines;
  }
}
