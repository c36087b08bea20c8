package io.flotilla.shardctrler.state;

import io.flotilla.base.shard.LeaderZones;
import java.util.TreeMap;
import java.util.TreeSet;

/** The replicated part of automatic placement: whether it is on, and what it must leave alone. */
public final class PlacementState {

  /** Automatic groups are numbered from here, so that low gids stay free for {@code ctl join}. */
  public static final int FIRST_GID = 9_001;

  /** By node, {@code node.host} where it is set. */
  final TreeMap<Integer, String> hosts = new TreeMap<>();

  /** By node, the first node of its process, where that is another one. From level 4 on. */
  final TreeMap<Integer, Integer> processes = new TreeMap<>();

  final TreeSet<Integer> manualGroups = new TreeSet<>();
  final TreeSet<Integer> manualShards = new TreeSet<>();
  final TreeMap<Integer, Integer> manualLeaders = new TreeMap<>();

  /** By gid, the node that gets the replica once the refill of a lost node has been given up. */
  final TreeMap<Integer, Integer> successors = new TreeMap<>();

  LeaderZones leaderZones = LeaderZones.NONE;
  FollowLoad followLoad = FollowLoad.LEADERS;
  boolean isEnabled;
  boolean isPaused;
  boolean isShrinking;
  long copyRate;
  int replicas;
  int groupsMade;

  /** Whether {@code init} or an operator has turned placement on. */
  public boolean isEnabled() {
    return isEnabled;
  }

  /** Whether an operator holds all changes that are not repairs. */
  public boolean isPaused() {
    return isPaused;
  }

  /** An upgraded cluster moves only leaders, until an operator allows more. */
  public FollowLoad followLoad() {
    return followLoad;
  }

  /** The bytes a second that each node may send in copies; 0 for no limit. */
  public long copyRate() {
    return copyRate;
  }

  /** Where the leaders should be. */
  public LeaderZones leaderZones() {
    return leaderZones;
  }

  /** Groups that have left still count, so that placement does not undo a {@code ctl leave}. */
  public int groupsMade() {
    return groupsMade;
  }

  /** Whether an operator chose the nodes of the group. */
  public boolean isManual(int gid) {
    return manualGroups.contains(gid);
  }

  /** Whether an operator chose the group of the shard. */
  public boolean isManualShard(int shard) {
    return manualShards.contains(shard);
  }

  /** Whether an operator chose {@code node} to lead the group. */
  public boolean isManualLeader(int gid, int node) {
    return manualLeaders.getOrDefault(gid, -1) == node;
  }

  void clearManual() {
    manualGroups.clear();
    manualShards.clear();
    manualLeaders.clear();
  }
}
