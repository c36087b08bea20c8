package io.flotilla.deploy.ctl.placement;

import io.flotilla.deploy.view.Table;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.PlannedMove;
import java.util.List;
import java.util.TreeMap;

/** Each group's operations per minute, before and after the planned moves. Pure. */
final class LoadShift {
  private LoadShift() {}

  static Table table(List<GroupStatusMessage> groups, List<PlannedMove> moves) {
    TreeMap<Integer, Long> gained = new TreeMap<>();
    for (PlannedMove move : moves) {
      gained.merge(move.getFrom(), -move.getOperations(), Long::sum);
      gained.merge(move.getTo(), move.getOperations(), Long::sum);
    }
    Table table = new Table("group", "leader", "ops_min", "ops_min_then");
    for (GroupStatusMessage group : groups) {
      long operations = group.getOperations();
      // The two numbers were sampled at different times.
      long then = Math.max(0, operations + gained.getOrDefault(group.getGid(), 0L));
      table.row(group.getGid(), group.getLeader(), operations, then);
    }
    return table;
  }
}
