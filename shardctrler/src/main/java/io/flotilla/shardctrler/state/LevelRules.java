package io.flotilla.shardctrler.state;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.shardctrler.command.CtrlCommand.RaiseLevel;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.command.CtrlResult.Refused;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Rules about the {@link FeatureLevel} that the cluster uses. */
public final class LevelRules {
  private final ControllerState state;
  private final ShardRules shards;

  LevelRules(ControllerState state, ShardRules shards) {
    this.state = state;
    this.shards = shards;
  }

  /**
   * Whether the cluster has neither a level nor ever had a group. Only such a cluster rises to the
   * newest level by itself, because it holds nothing that an older release could want back.
   */
  public static boolean isNew(ControllerState state) {
    return state.featureLevel() == FeatureLevel.FIRST && state.incarnations.isEmpty();
  }

  /**
   * Adds what the silent nodes of a new cluster have registered, so that it need not wait for them.
   */
  public static SortedMap<Integer, Integer> withRegistered(
      ControllerState state, Map<Integer, Integer> announced) {
    TreeMap<Integer, Integer> levels = new TreeMap<>(state.registeredLevels);
    levels.putAll(announced);
    return levels;
  }

  /**
   * Whether a node counts as outdated only because its registration has overtaken the rise. It
   * registers again when it learns the level. No rule may ask this, because it is not stored.
   */
  public static boolean hasMissedRise(ControllerState state, int node) {
    return state.isOutdated(node)
        && state.registeredLevels.getOrDefault(node, FeatureLevel.FIRST) >= state.featureLevel();
  }

  /**
   * The command that raises the level to the highest that all nodes with a replica support, if that
   * is higher.
   *
   * @param announced the level of each node that responded
   */
  public static Optional<RaiseLevel> next(ControllerState state, Map<Integer, Integer> announced) {
    int level =
        holders(state).stream()
            .mapToInt(node -> announced.getOrDefault(node, FeatureLevel.FIRST))
            .min()
            .orElse(FeatureLevel.FIRST);
    if (state.seats().isEmpty() || level <= state.featureLevel() || level < FeatureLevel.FLOOR) {
      return Optional.empty();
    }
    List<Integer> nodes =
        announced.entrySet().stream()
            .filter(node -> node.getValue() >= level)
            .map(Map.Entry::getKey)
            .toList();
    return Optional.of(new RaiseLevel(level, nodes));
  }

  /**
   * The command that raises stored data to the floor. It vouches for the nodes that are down,
   * because no node will work with one that comes back with an older release.
   */
  public static RaiseLevel toFloor(ControllerState state) {
    return new RaiseLevel(
        FeatureLevel.FLOOR,
        state.nodes().keySet().stream().filter(node -> !state.isOutdated(node)).toList());
  }

  /** Checks again, because another node may have received a replica since the survey. */
  CtrlResult raise(RaiseLevel raise) {
    TreeSet<Integer> outdated = new TreeSet<>(state.nodes().keySet());
    outdated.removeAll(raise.nodes());
    Optional<Integer> behind = holders(state).stream().filter(outdated::contains).findFirst();
    // SAFETY all-replicas-understand: an older replica would stop, or hold another state
    if (behind.isPresent()) {
      return new Refused(outdated(behind.get()));
    }
    if (isNew(state) && raise.level() >= ReplayedLevels.PLACEMENT_STEERING) {
      state.placement().followLoad = FollowLoad.ALL;
    }
    if (raise.level() > state.featureLevel()) {
      state.raise(raise.level(), outdated);
    }
    return shards.changed();
  }

  /** The refusal for a node that has not announced the cluster's level. */
  static String outdated(int node) {
    return "node " + node + " runs a release that is too old for this cluster";
  }

  /** The nodes that have a replica of any group, or of the controller. */
  public static Collection<Integer> holders(ControllerState state) {
    TreeSet<Integer> holders = new TreeSet<>();
    for (GroupMembers group : state.groups()) {
      holders.addAll(group.nodeIds());
    }
    return holders;
  }
}
