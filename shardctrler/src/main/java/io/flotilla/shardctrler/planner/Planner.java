package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import io.flotilla.shardctrler.rebalance.CopyLimits;
import io.flotilla.shardctrler.state.FollowLoad;
import java.util.List;

/**
 * Plans the steps from the present placement to a balanced one.
 *
 * <p>The goals have one order: safety, zones, space, load, counts. Each step serves one of them and
 * harms none before it, so plans cannot cycle. Steps for counts are taken before those for load all
 * the same: they fill a new node, after which fewer shards need to move.
 */
public final class Planner {
  /** About one get a second. */
  private static final long ORDERED_LOAD_MIN = 10;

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
    // These need to know the leaders and sizes, which the steps above change unpredictably.
    LoadFacts load = facts.load();
    if (facts.isSettled() && layout.steps().isEmpty()) {
      if (load.follows() == FollowLoad.ALL) {
        new ShardBalance(facts, layout).plan();
      }
      if (layout.steps().isEmpty() && !load.remedies().isEmpty()) {
        new LoadBalance(facts, load.lasting().load())
            .plan(load.remedies(), load.lasting().begun())
            .forEach(layout::add);
      }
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

  /** The moves of leaders and shards that an operator asks for. The load need not have lasted. */
  public static List<PlacementStep> planByLoad(ClusterFacts facts) {
    ClusterLoad load = facts.load().recent();
    return new NodeLoads(facts, load).peak() < ORDERED_LOAD_MIN
        ? List.of()
        : new LoadBalance(facts, load)
            .plan(List.of(Cause.LEADER_LOAD, Cause.SHARD_LOAD), FollowLoad.OFF);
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
