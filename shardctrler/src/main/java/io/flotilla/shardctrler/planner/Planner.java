package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.rebalance.CopyLimits;
import java.util.List;

/**
 * Plans the steps from the present placement to a balanced one.
 *
 * <p>Each step improves one of these measures and worsens none before it, so plans cannot cycle:
 * surplus replicas, replicas on lost and drained nodes, missing replicas, nodes at their quota,
 * missing groups, shared hosts, shared zones, replicas on full disks, uneven bytes, uneven replica
 * counts, uneven leader counts, uneven load.
 */
public final class Planner {
  private Planner() {}

  /** The plan for these facts. */
  public static Plan plan(ClusterFacts facts) {
    PlannedPlacement layout = new PlannedPlacement(facts);
    new ReplicaRepair(facts, layout, false).plan();
    // Moves that balance around a silent node would be undone when it returns.
    if (facts.isHealthy()) {
      NewGroups.plan(facts, layout);
      new ReplicaBalance(facts, layout).plan();
      new LeaderBalance(facts, layout).plan();
    }
    return paced(facts, layout);
  }

  /** The plan without {@code placement.auto}. A drain is an operator's order, so it continues. */
  public static Plan planDrains(ClusterFacts facts) {
    PlannedPlacement layout = new PlannedPlacement(facts);
    new ReplicaRepair(facts, layout, false).planDrains();
    return paced(facts, layout);
  }

  /** The repairs that go on during an operator's pause. The drain of a dead node is one. */
  public static Plan planPaused(ClusterFacts facts, boolean isAuto) {
    PlannedPlacement layout = new PlannedPlacement(facts);
    ReplicaRepair repair = new ReplicaRepair(facts, layout, true);
    if (isAuto) {
      repair.plan();
    } else {
      repair.planDrains();
    }
    return paced(facts, layout);
  }

  /** The steps of {@code plan} that start now. Over long links, a node takes several copies. */
  public static List<PlacementStep> next(ClusterFacts facts, Plan plan, long distanceNanos) {
    return Pacing.next(facts, plan.steps(), CopyLimits.overlap(distanceNanos));
  }

  private static Plan paced(ClusterFacts facts, PlannedPlacement layout) {
    List<PlacementStep> steps = layout.steps();
    return new Plan(steps, Pacing.next(facts, steps, 1), Pacing.waiting(facts, steps));
  }
}
