package io.flotilla.shardctrler.service;

import io.flotilla.shardctrler.placement.CopyTracker;
import io.flotilla.shardctrler.planner.ClusterFacts;
import io.flotilla.shardctrler.planner.GroupFacts;
import io.flotilla.shardctrler.planner.LoadSkew;
import io.flotilla.shardctrler.planner.NodeFacts;
import io.flotilla.shardctrler.planner.NodeFacts.Health;
import io.flotilla.shardctrler.planner.PlacementStep;
import io.flotilla.shardctrler.planner.Plan;
import io.flotilla.shardctrler.state.PlacementState;
import io.flotilla.shardctrler.state.Seats;
import io.flotilla.v1.PlacementResponse;
import io.flotilla.v1.PlannedStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/** The placement and its plan as operators see them. Pure. */
final class PlacementView {
  private PlacementView() {}

  /**
   * A new leader plans as if all nodes were starting, but those that are steady are shown as up.
   */
  static PlacementResponse of(
      ClusterFacts facts,
      Plan plan,
      PlacementState settings,
      List<Integer> pausing,
      IntPredicate isSteady) {
    PlacementResponse.Builder response =
        PlacementResponse.newBuilder()
            .setEnabled(settings.isEnabled())
            .setPaused(settings.isPaused())
            .setFollowLoad(settings.followLoad().label())
            .setCopyRate(settings.copyRate())
            .addAllPausedBy(pausing)
            .setReplicas(facts.replicas())
            .addAllLeaderZones(facts.leaderZones().names())
            .setBalanced(plan.isBalanced())
            .addAllUnevenLoad(
                LoadSkew.describe(
                    facts, plan, settings.isEnabled() && !settings.isPaused() && pausing.isEmpty()))
            .addAllWaiting(plan.waiting());
    facts.groups().stream()
        .filter(GroupFacts::isManual)
        .forEach(group -> response.addManualGroups(group.gid()));
    response.setSurplusGroups(
        (int)
            facts.groups().stream()
                .filter(each -> facts.hasSurplus(each) && !each.isManual())
                .count());
    plan.steps()
        .forEach(
            step -> response.addSteps(step(step).setBytes(CopyTracker.bytesOf(step, plan, facts))));
    Map<Integer, List<GroupFacts>> byNode = new TreeMap<>();
    for (GroupFacts group : facts.groups()) {
      if (group.gid() != Seats.GID) {
        holders(group, facts)
            .forEach(node -> byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(group));
      }
    }
    for (NodeFacts node : facts.nodes().values()) {
      List<GroupFacts> held = byNode.getOrDefault(node.id(), List.of());
      Health health =
          node.health() == Health.STARTING && isSteady.test(node.id()) ? Health.UP : node.health();
      List<GroupFacts> led = held.stream().filter(group -> group.leader() == node.id()).toList();
      response
          .addNodesBuilder()
          .setNode(node.id())
          .setZone(node.domain().zone())
          .setHost(node.domain().host())
          .setState(node.isDrained() ? "drained" : name(health))
          .setDraining(node.isDrained() && hasReplicas(facts, node.id()))
          .setHoldsData(node.holdsData())
          .setReplicas(held.size())
          .setLeaders(led.size())
          .setLoadShare(facts.load().recent().shareOf(node.id()))
          .setBytes(held.stream().mapToLong(GroupFacts::bytes).sum())
          .setOperations(led.stream().mapToLong(GroupFacts::operations).sum());
    }
    return response.build();
  }

  /** A drained node counts until its replica has gone, or it would look ready to be stopped. */
  private static Stream<Integer> holders(GroupFacts group, ClusterFacts facts) {
    Stream<Integer> draining =
        group.change().stream()
            .flatMap(change -> Stream.of(change.from(), change.to()))
            .flatMap(node -> Stream.ofNullable(facts.nodes().get(node)))
            .filter(NodeFacts::isDrained)
            .map(NodeFacts::id);
    return Stream.concat(group.nodes().stream(), draining).distinct();
  }

  /** Counts the controller's replica, and one whose removal has not ended. */
  private static boolean hasReplicas(ClusterFacts facts, int node) {
    return facts.groups().stream()
        .anyMatch(group ->
            group.nodes().contains(node)
                || group.change().filter(it -> it.from() == node || it.to() == node).isPresent());
  }

  static PlannedStep.Builder step(PlacementStep step) {
    PlannedStep.Builder shown =
        PlannedStep.newBuilder()
            .setAction(name(step.action()))
            .setGid(step.gid())
            .setFrom(step.from())
            .addAllTo(step.target() == 0 ? List.of() : step.to())
            .setReason(step.reason());
    return step.shard() == PlacementStep.NO_SHARD ? shown : shown.setShard(step.shard());
  }

  private static String name(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
