package io.flotilla.shardctrler.state;

/**
 * How many replicas the groups should have, for both the planner and the rules.
 *
 * @param replicas the replication factor
 * @param isResizable whether placement is on at feature level 7, and so can remove replicas
 * @param isShrinking whether a shrink has set the factor. A lower factor alone removes nothing.
 */
public record ReplicaGoals(int replicas, boolean isResizable, boolean isShrinking) {
  /** The smallest group that survives a failure. */
  public static final int FAULT_TOLERANT = 3;

  private static final int CONTROLLERS_MAX = 5;

  /** The goals of a cluster. */
  public static ReplicaGoals of(ControllerState state) {
    return new ReplicaGoals(
        PlacementRules.replicasWanted(state),
        state.placement().isEnabled && state.featureLevel() >= ReplayedLevels.REPLICA_GOALS,
        state.placement().isShrinking);
  }

  /** The size to which a group grows or shrinks. The controller survives as much as the data. */
  public int wanted(int gid) {
    if (gid != Seats.GID) {
      return replicas;
    }
    return isResizable && replicas >= CONTROLLERS_MAX ? CONTROLLERS_MAX : FAULT_TOLERANT;
  }

  /**
   * Whether removals may leave a group with {@code size} replicas. After a shrink to one or two,
   * drains can take the controller that far too, so that a cluster can return to one node.
   */
  public boolean allows(int gid, long size) {
    return isResizable && (size >= wanted(gid) || (isShrinking && size >= replicas));
  }
}
