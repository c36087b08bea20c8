package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import io.flotilla.shardctrler.state.FollowLoad;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the planner knows about the shards and their load.
 *
 * @param owners the group of each shard, once the moves have ended
 * @param fixedShards those that are pinned or moving, or that an operator has placed
 * @param follows what the operator lets placement move for load
 * @param busyLoad a node with less needs no relief
 * @param recent the load of the last seconds
 */
public record LoadFacts(
    List<Integer> owners,
    Set<Integer> fixedShards,
    FollowLoad follows,
    long busyLoad,
    ClusterLoad recent,
    Lasting lasting) {

  /**
   * What a {@link LoadHistory} has concluded.
   *
   * @param load the latest load that has lasted; an idle cluster remembers it
   * @param justifies what is worth moving for it now
   * @param begun what placement has planned to move for it since it last rested
   */
  public record Lasting(ClusterLoad load, FollowLoad justifies, FollowLoad begun) {
    /** No load has lasted yet. */
    public static final Lasting NONE =
        new Lasting(
            new ClusterLoad(List.of(), new TreeMap<>(), new TreeMap<>()),
            FollowLoad.OFF,
            FollowLoad.OFF);
  }

  boolean isSpreading() {
    return lasting.begun() != FollowLoad.OFF;
  }

  /**
   * What counts must not make uneven. A new leader of the controller knows only the recent load.
   */
  Stream<ClusterLoad> respected() {
    return isSpreading() ? Stream.of(lasting.load()) : Stream.of(lasting.load(), recent);
  }

  /** The kinds of steps that are both allowed and justified, the cheapest first. */
  List<Cause> remedies() {
    if (follows == FollowLoad.OFF || lasting.justifies() == FollowLoad.OFF) {
      return List.of();
    }
    return follows == FollowLoad.ALL && lasting.justifies() == FollowLoad.ALL
        ? List.of(Cause.LEADER_LOAD, Cause.SHARD_LOAD, Cause.REPLICA_LOAD)
        : List.of(Cause.LEADER_LOAD);
  }
}
