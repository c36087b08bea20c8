package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.state.FollowLoad;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the planner knows about the shards and their load.
 *
 * @param owners the group of each shard, once the moves have ended
 * @param servers the group that serves each shard now
 * @param fixedShards those that are pinned or moving, or that an operator has placed
 * @param follows what the operator lets placement move for load
 * @param busyLoad a node with less needs no relief
 * @param recent the load of the last seconds
 */
public record LoadFacts(
    List<Integer> owners,
    List<Integer> servers,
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
   * @param areMovesSlow whether shards have been moving for as long as a load must last
   * @param isOutageLong the same for missing replicas, with no further node falling silent
   */
  public record Lasting(
      ClusterLoad load,
      FollowLoad justifies,
      FollowLoad begun,
      boolean areMovesSlow,
      boolean isOutageLong) {
    /** No load has lasted yet. */
    public static final Lasting NONE =
        new Lasting(
            new ClusterLoad(List.of(), new TreeMap<>(), new TreeMap<>()),
            FollowLoad.OFF,
            FollowLoad.OFF,
            false,
            false);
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

  /** Why no data may be copied for the lasting load. */
  Optional<Obstacle> obstacleToCopies() {
    if (follows != FollowLoad.ALL) {
      return Optional.of(Obstacle.ONLY_LEADERS);
    }
    return lasting.justifies() == FollowLoad.ALL
        ? Optional.empty()
        : Optional.of(Obstacle.SLIGHT_LOAD);
  }

  /** With each shard in the group that serves it now. */
  LoadFacts asServed() {
    return new LoadFacts(servers, servers, fixedShards, follows, busyLoad, recent, lasting);
  }
}
