package io.flotilla.shardkv.cut;

import io.flotilla.internal.v1.CutObstacle.Cause;
import io.flotilla.internal.v1.GroupLook;
import io.flotilla.raft.GroupId;
import io.flotilla.shardkv.rules.TransactionRows;
import io.flotilla.shardkv.rules.state.ShardState;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;

/**
 * Decides whether the states that the groups have reported form a consistent cut: a state that the
 * whole cluster had at one instant.
 *
 * <p>The groups share no clock and no log, and the coordinator can only ask each leader for a
 * <i>look</i> at its group. One look at each is not enough. Suppose that group 1 is looked at
 * first. A client then writes {@code x} there, and afterwards {@code y} in group 2, which is looked
 * at last. A backup of these looks would have {@code y} without {@code x}, a state that never
 * existed. Pausing the writers makes this rare, but cannot rule it out, because a pause ends with a
 * timer or a change of leader.
 *
 * <p><b>Invariant:</b> if every group is unchanged in a second look that began after all first
 * looks had ended, then all groups had these states at the instant between the two rounds.
 * Unchanged means the same term and the same end of the log, at a leader that a quorum still
 * confirms. In the example, the log of group 1 has grown, so the attempt fails.
 *
 * <p>That instant must also be a clean one:
 *
 * <ul>
 *   <li>No group may have a transaction's decision. A decision is forgotten only after all its
 *       locks are resolved, so without one, every committed transaction is applied everywhere.
 *   <li>Every shard must be served by one of the groups. A frozen shard does not count, because its
 *       next owner may have changed it already.
 * </ul>
 *
 * <p>Pure.
 */
public final class DoubleCollect {
  private DoubleCollect() {}

  /**
   * Looks at a group that has applied its log up to {@code index}.
   *
   * @param bound an exclusive upper bound on the shards that the group knows
   */
  public static GroupLook at(
      GroupId group,
      long term,
      long index,
      int bound,
      IntFunction<ShardState> shards,
      TransactionRows transactions) {
    GroupLook.Builder look =
        GroupLook.newBuilder()
            .setGid(group.gid())
            .setIncarnation(group.incarnation())
            .setTerm(term)
            .setIndex(index)
            .setHasDecision(!transactions.decisions().isEmpty());
    for (int shard = 0; shard < bound; shard++) {
      ShardState state = shards.apply(shard);
      // SAFETY cut-serves-every-shard: the next owner of a frozen shard may have changed it
      if (state.phase().serves()) {
        look.addShards(shard)
            .addCounters(state.tally().counter())
            .addEras(state.tally().eras().current());
      }
    }
    return look.build();
  }

  /** Whether a leader whose log ends at {@code lastIndex} still has the state of its look. */
  public static boolean isUnchanged(GroupLook first, GroupId group, long term, long lastIndex) {
    if (first.getIncarnation() != group.incarnation() || first.getTerm() != term) {
      return false;
    }
    // Equal counters are not enough: a decision may have come and gone without a write at home.
    // SAFETY cut-compares-the-index: any entry since the look may be a part of a transaction
    return first.getIndex() == lastIndex;
  }

  /**
   * Why the first looks cannot become a cut, if there is a reason.
   *
   * @param ownerOf the gid to blame for a shard that no look serves
   */
  public static Optional<CutFailure> obstacle(
      Collection<GroupLook> looks, int shardCount, IntUnaryOperator ownerOf) {
    BitSet served = new BitSet();
    for (GroupLook look : looks) {
      // SAFETY cut-has-no-decision: another group may not have applied its part yet
      if (look.getHasDecision()) {
        return Optional.of(CutFailure.of(look.getGid(), Cause.DECIDING));
      }
      look.getShardsList().forEach(served::set);
    }
    int missing = served.nextClearBit(0);
    // SAFETY cut-lacks-no-shard: a shard may be between two groups, or in one that was not asked
    if (missing < shardCount) {
      return Optional.of(CutFailure.of(ownerOf.applyAsInt(missing), Cause.MOVING));
    }
    return Optional.empty();
  }

  /** The counter of each shard, from looks that have no obstacle. */
  public static long[] positions(Collection<GroupLook> looks, int shardCount) {
    long[] positions = new long[shardCount];
    for (GroupLook look : looks) {
      for (int i = 0; i < look.getShardsCount(); i++) {
        positions[look.getShards(i)] = look.getCounters(i);
      }
    }
    return positions;
  }

  /** The era of each of these counters. */
  static List<Integer> eras(Collection<GroupLook> looks, int shardCount) {
    int[] eras = new int[shardCount];
    for (GroupLook look : looks) {
      for (int i = 0; i < look.getErasCount(); i++) {
        eras[look.getShards(i)] = look.getEras(i);
      }
    }
    return Arrays.stream(eras).boxed().toList();
  }
}
