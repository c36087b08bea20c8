package io.flotilla.shardctrler.planner;

import java.util.List;

/**
 * The planner's output.
 *
 * @param steps in order; each assumes that the earlier ones are done, except that a copy which is
 *     not for load depends on no change of leader
 * @param next the steps that may start now, the changes of leaders first
 * @param waiting what has to end before the placement is final, one line each
 * @param obstacle why the plan does no more about uneven load
 */
public record Plan(
    List<PlacementStep> steps, List<PlacementStep> next, List<String> waiting, Obstacle obstacle) {
  /** Whether more steps may follow than one plan holds. */
  public boolean isCutOff() {
    return steps.size() >= PlannedPlacement.STEPS_MAX;
  }

  /** Whether nothing is left to do. */
  public boolean isBalanced() {
    return waiting.isEmpty() && steps.isEmpty();
  }
}
