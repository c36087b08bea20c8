package io.flotilla.raft.space;

import io.flotilla.raft.DiskState;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReplicaNumber;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/**
 * Decides from the disks of a group's members whether it takes more data, and whether it can elect.
 * Pure.
 *
 * @param disks the last known state of each node's disk
 * @param isReachable whether a node answers; the last report of another may be outdated
 */
public record GroupDisks(
    Membership members, IntFunction<DiskState> disks, IntPredicate isReachable) {

  /**
   * The node whose disk keeps the group from taking more data, if there is one.
   *
   * @param awaitsSnapshot such a node gets no entries: writes do not fill its disk, and deletes do
   *     not free it
   */
  public Optional<Integer> bottleneck(IntPredicate awaitsSnapshot) {
    IntPredicate isLeftOut = awaitsSnapshot.or(node -> disks.apply(node) == DiskState.GIVEN_UP);
    boolean hasQuorumWithRoom = hasQuorum(node -> disks.apply(node) == DiskState.ROOM);
    return members.all().stream()
        .map(ReplicaNumber::node)
        .filter(node -> isReachable.test(node) && disks.apply(node) != DiskState.ROOM)
        .filter(node -> !isLeftOut.test(node) || !hasQuorumWithRoom)
        .findFirst();
  }

  /**
   * A node whose full disk keeps the group from committing anything, if there is one.
   *
   * @param isLogWaiting whether the log of a node waits for space
   */
  public Optional<Integer> blocker(int leader, IntPredicate isLogWaiting) {
    if (isLogWaiting.test(leader)) {
      return Optional.of(leader);
    }
    if (hasQuorum(isLogWaiting.negate())) {
      return Optional.empty();
    }
    return members.electorate().stream()
        .map(ReplicaNumber::node)
        .filter(isReachable.and(isLogWaiting)::test)
        .findFirst();
  }

  /**
   * Whether a majority can store votes. If not, a transfer would leave no leader to serve reads.
   */
  public boolean canElect() {
    return hasQuorum(node -> disks.apply(node).canWrite());
  }

  private boolean hasQuorum(IntPredicate counts) {
    IntPredicate present = isReachable.and(counts);
    return members.hasQuorum(replica -> present.test(ReplicaNumber.node(replica)));
  }
}
