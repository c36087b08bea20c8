package io.flotilla.shardctrler.command;

import io.flotilla.base.shard.LeaderZones;
import io.flotilla.v1.SteerPlacementRequest;
import java.util.List;

/** The commands of automatic placement. */
public sealed interface PlacementCommand {
  /** This command as an entry of the log. */
  default CtrlCommand entry() {
    return new CtrlCommand.Placement(this);
  }

  /**
   * Turns placement on and hands all groups to it.
   *
   * @param replicas of a group; 0 keeps the present number
   * @param isInitial whether to do nothing in a cluster that has had a group
   */
  record Enable(int replicas, boolean isInitial) implements PlacementCommand {}

  /** Lowers the replication factor, and has the surplus removed. */
  record Shrink(int replicas) implements PlacementCommand {}

  /** Turns placement off. Replacements in progress continue. */
  record Disable() implements PlacementCommand {}

  /** Creates planned groups and gives them their share of the shards. */
  record AddGroups(List<CtrlCommand.NewGroup> groups) implements PlacementCommand {}

  /**
   * Starts a planned replacement. It only adds if {@code from} is 0, and only removes if {@code to}
   * is.
   */
  record PlaceReplica(int gid, int from, int to) implements PlacementCommand {}

  /** An operator's join that replaces the groups of {@code init} and turns placement off. */
  record TakeOver(CtrlCommand.Join join) implements PlacementCommand {}

  /** Records the leader that an operator chose. */
  record KeepLeader(int gid, int node) implements PlacementCommand {}

  /** Names the zones of the leaders. It works while placement is off. */
  record SetLeaderZones(LeaderZones zones) implements PlacementCommand {}

  /** Changes the settings that are present. */
  record Steer(SteerPlacementRequest settings) implements PlacementCommand {}

  /** Removes a node that holds no replica. */
  record ForgetNode(int node) implements PlacementCommand {}
}
