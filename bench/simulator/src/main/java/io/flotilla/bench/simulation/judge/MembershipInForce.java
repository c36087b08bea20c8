package io.flotilla.bench.simulation.judge;

import io.flotilla.base.check.Check;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupProbe;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.Membership;
import java.util.List;

/** A replica counts its quorums by the last membership in its log, committed or not (section 6). */
final class MembershipInForce implements Logs.Reader {
  @Override
  public void changed(ObservedReplica replica, GroupStatus before, GroupProbe log, long known) {
    List<Entry> window = log.window();
    for (int i = window.size() - 1; i >= 0; i--) {
      if (window.get(i).kind() == Entry.Kind.MEMBERSHIP) {
        Membership last = Membership.parse(window.get(i).data()).orElseThrow();
        Check.that(
            last.equals(log.status().membership()),
            "membership in force: %s counts by %s, but its log ends with %s",
            replica,
            log.status().membership(),
            last);
        return;
      }
    }
  }
}
