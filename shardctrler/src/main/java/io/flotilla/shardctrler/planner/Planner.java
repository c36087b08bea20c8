package io.flotilla.shardctrler.planner;

import io.flotilla.shardctrler.planner.PlacementStep.Cause;
import io.flotilla.shardctrler.rebalance.CopyLimits;
import io.flotilla.shardctrler.state.FollowLoad;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the steps from the present placement to a balanced one.
 *
 * <p>The goals have one order: safety, zones, space, load, counts. Each step serves one of them and
 * harms none before it, so plans cannot cycle. Steps for counts are taken before those for load all
 * the same: they fill a new node, after which fewer shards need to move.
 *
 * <p>A plan has two parts that do not wait for each other. Copies may take hours, and are planned
 * for the placement that the running ones will leave. Leaders move in a moment, and are planned for
 * the placement that serves now. In a single queue, a busy node would keep its load until the last
 * copy to the nodes that were added to relieve it.
 */
public final class Planner {
  /** About one get a second. */
  private static final long ORDERED_LOAD_MIN = 10;

  private Planner() {}

  /** The plan for these facts. */
  public static Plan plan(ClusterFacts facts) {
    PlannedPlacement copies = new PlannedPlacement(facts);
    new ReplicaRepair(facts, copies, false).plan();
    Optional<Obstacle> obstacle = obstacleToBalancing(facts);
    if (obstacle.isEmpty()) {
      // A new group takes shards from all others.
      if (facts.isHealthy()) {
        NewGroups.plan(facts, copies);
      }
      new ReplicaBalance(facts, copies).plan();
    }

    ClusterFacts now = facts.asServed();
    List<PlacementStep> transfers = DrainedLeaders.plan(now);
    // Half of a set of shard moves leaves a load that only its other half should correct.
    if (facts.areShardsMoving() && !facts.load().lasting().areMovesSlow()) {
      return paced(facts, transfers, copies.steps(), Obstacle.SHARD_MOVES);
    }
    if (transfers.isEmpty() && !facts.hasNewOutage()) {
      transfers = new LeaderBalance(now, copies).plan();
    }
    if (!transfers.isEmpty()) {
      return paced(facts, transfers, copies.steps(), Obstacle.OTHER_TRANSFERS);
    }

    // Moves of shards need to know the leaders and sizes, which other copies change unpredictably.
    obstacle = obstacle.or(() -> otherCopies(facts, copies));
    if (obstacle.isEmpty() && facts.load().follows() == FollowLoad.ALL) {
      new ShardBalance(facts, copies).plan();
      obstacle = otherCopies(facts, copies);
    }
    return followLoad(facts, now, copies.steps(), obstacle);
  }

  private static Optional<Obstacle> otherCopies(ClusterFacts facts, PlannedPlacement copies) {
    return facts.isCopying() || !copies.steps().isEmpty()
        ? Optional.of(Obstacle.OTHER_COPIES)
        : Optional.empty();
  }

  /** Why nothing but repairs may be copied. */
  private static Optional<Obstacle> obstacleToBalancing(ClusterFacts facts) {
    if (facts.isMassOutage()) {
      return Optional.of(Obstacle.MASS_OUTAGE);
    } else if (facts.groups().stream().anyMatch(GroupFacts::isDisputed)) {
      return Optional.of(Obstacle.DISPUTE);
    }
    return facts.hasNewOutage() ? Optional.of(Obstacle.NEW_OUTAGE) : Optional.empty();
  }

  /** Adds the steps for load. They move only leaders if there is an obstacle to copies. */
  private static Plan followLoad(
      ClusterFacts facts, ClusterFacts now, List<PlacementStep> copies, Optional<Obstacle> other) {
    LoadFacts.Lasting lasting = facts.load().lasting();
    if (facts.load().follows() == FollowLoad.OFF) {
      return paced(facts, List.of(), copies, Obstacle.TURNED_OFF);
    } else if (lasting.justifies() == FollowLoad.OFF) {
      return paced(facts, List.of(), copies, Obstacle.NEW_LOAD);
    }
    Optional<Obstacle> obstacle = other.or(facts.load()::obstacleToCopies);
    List<Cause> remedies =
        obstacle.isPresent()
            ? List.of(Cause.LEADER_LOAD)
            : List.of(Cause.LEADER_LOAD, Cause.SHARD_LOAD, Cause.REPLICA_LOAD);
    LoadBalance balance = new LoadBalance(now, lasting.load());
    List<PlacementStep> steps = balance.plan(remedies, lasting.begun());
    if (!steps.isEmpty()) {
      return paced(facts, steps, copies, Obstacle.NONE);
    }
    boolean isNew = balance.overlooks(facts.load().recent());
    return paced(
        facts, steps, copies, isNew ? Obstacle.NEW_LOAD : obstacle.orElse(Obstacle.NO_GAIN));
  }

  /** The plan without {@code placement.auto}. A drain is an operator's order, so it continues. */
  public static Plan planDrains(ClusterFacts facts) {
    PlannedPlacement layout = new PlannedPlacement(facts);
    new ReplicaRepair(facts, layout, false).planDrains();
    return paced(facts, DrainedLeaders.plan(facts.asServed()), layout.steps(), Obstacle.MANUAL);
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
    return paced(facts, List.of(), layout.steps(), Obstacle.MANUAL);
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

  private static Plan paced(
      ClusterFacts facts, List<PlacementStep> first, List<PlacementStep> then, Obstacle obstacle) {
    List<PlacementStep> steps = Stream.concat(first.stream(), then.stream()).toList();
    return new Plan(steps, Pacing.next(facts, steps, 1), Pacing.waiting(facts, steps), obstacle);
  }
}
