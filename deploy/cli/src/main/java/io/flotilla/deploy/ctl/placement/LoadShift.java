package io.flotilla.deploy.ctl.placement;

import io.flotilla.deploy.view.Table;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.PlannedMove;
import io.flotilla.v1.RebalanceResponse;
import java.util.List;
import java.util.TreeMap;

/** Each group's leader and operations per minute, before and after the planned moves. Pure. */
final class LoadShift {
  private LoadShift() {}

  static Table table(List<GroupStatusMessage> groups, RebalanceResponse plan) {
    TreeMap<Integer, Integer> leaders = new TreeMap<>();
    plan.getTransfersList().forEach(step -> leaders.put(step.getGid(), step.getTo(0)));
    TreeMap<Integer, Long> gained = new TreeMap<>();
    for (PlannedMove move : plan.getMovesList()) {
      gained.merge(move.getFrom(), -move.getOperations(), Long::sum);
      gained.merge(move.getTo(), move.getOperations(), Long::sum);
    }
    Table table = new Table("group", "leader", "ops_min", "ops_min_then", "leader_then");
    for (GroupStatusMessage group : groups) {
      long operations = group.getOperations();
      // The two numbers were sampled at different times.
      long then = Math.max(0, operations + gained.getOrDefault(group.getGid(), 0L));
      table.row(
          group.getGid(),
          group.getLeader(),
          operations,
          then,
          leaders.getOrDefault(group.getGid(), group.getLeader()));
    }
    return table;
  }
}
