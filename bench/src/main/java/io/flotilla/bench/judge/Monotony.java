package io.flotilla.bench.judge;

import io.flotilla.base.check.Check;
import io.flotilla.raft.GroupStatus;

/**
 * While a replica is open, its term, commit index and applied index never decrease. Applied entries
 * are committed, and committed entries are in its log.
 */
final class Monotony implements Judge {
  @Override
  public void opened(Sight replica) {
    check(replica);
  }

  @Override
  public void changed(Sight replica, GroupStatus before) {
    GroupStatus now = replica.status();
    Check.that(now.term() >= before.term(), "monotonicity: the term of %s went back", replica);
    Check.that(
        now.commitIndex() >= before.commitIndex(), "monotonicity: commit of %s went back", replica);
    Check.that(
        now.applied().index() >= before.applied().index(),
        "monotonicity: applied of %s went back",
        replica);
    check(replica);
  }

  private static void check(Sight replica) {
    GroupStatus now = replica.status();
    Check.that(
        now.applied().index() <= now.commitIndex(),
        "monotonicity: %s applied what is not committed",
        replica);
    Check.that(
        now.commitIndex() <= now.last().index(),
        "monotonicity: %s committed what it does not have",
        replica);
  }
}
