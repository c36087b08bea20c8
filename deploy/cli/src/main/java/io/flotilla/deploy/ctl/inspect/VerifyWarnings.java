package io.flotilla.deploy.ctl.inspect;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.internal.v1.NodeHealth;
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
    long moved = moved(atStart, atEnd);
    return moved == 0
        ? List.of()
        : List.of(moved + " of the shards moved during the check, and may not have been compared");
  }

  /** How many shards have moved between two maps. */
  static long moved(ShardMap atStart, ShardMap atEnd) {
    return IntStream.range(0, atStart.shardCount())
        .filter(shard -> atStart.shard(shard).epoch() != atEnd.shard(shard).epoch())
        .count();
  }

  /** A silent node cannot tell whether it has found damage, or could start again. */
  static List<String> ofSilence(NodeReports atEnd) {
    Map<Integer, NodeHealth> reports = atEnd.byNode();
    return atEnd.addresses().keySet().stream()
        .filter(node -> !reports.containsKey(node))
        .map(node -> "node " + node + " does not respond")
        .toList();
  }

  /** A replica repairs the damage that the comparison runs into, and is then equal. */
  static List<String> ofDamage(NodeReports atStart, NodeReports atEnd) {
    Map<Integer, NodeHealth> before = atStart.byNode();
    return atEnd.byNode().values().stream()
        .filter(report ->
            report.getDamages() > before.getOrDefault(report.getNode(), report).getDamages())
        .map(report ->
            "node " + report.getNode() + " has found damage during the check; see 'ctl events'")
        .toList();
  }
}
