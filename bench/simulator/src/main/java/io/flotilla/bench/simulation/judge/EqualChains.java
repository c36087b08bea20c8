package io.flotilla.bench.simulation.judge;

import io.flotilla.base.check.Check;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupStatus;
import java.util.TreeMap;

/** Replicas that have applied the same position of the same group have had the same effects. */
final class EqualChains implements Judge {
  private final TreeMap<GroupId, TreeMap<Long, Long>> chains = new TreeMap<>();

  @Override
  public void opened(ObservedReplica replica) {
    compare(replica);
  }

  @Override
  public void changed(ObservedReplica replica, GroupStatus before) {
    if (replica.applied() != before.applied().index()) {
      compare(replica);
    }
  }

  private void compare(ObservedReplica replica) {
    if (replica.applied() == 0 || replica.isController() || replica.view.isDamaged()) {
      return;
    }
    long chain = replica.view.chain();
    Long first =
        chains
            .computeIfAbsent(replica.group, absent -> new TreeMap<>())
            .putIfAbsent(replica.applied(), chain);
    Check.that(
        first == null || first == chain,
        "equal chains: %s had other effects than others up to index %d",
        replica,
        replica.applied());
  }
}
