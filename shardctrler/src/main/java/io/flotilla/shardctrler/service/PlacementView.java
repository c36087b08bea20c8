package io.flotilla.shardctrler.service;

import io.flotilla.shardctrler.planner.ClusterFacts;
import io.flotilla.shardctrler.planner.GroupFacts;
import io.flotilla.shardctrler.planner.NodeFacts;
import io.flotilla.shardctrler.planner.PlacementStep;
import io.flotilla.shardctrler.planner.Plan;
import io.flotilla.shardctrler.planner.Planner;
import io.flotilla.shardctrler.planner.Warnings;
import io.flotilla.shardctrler.state.Seats;
import io.flotilla.v1.PlacementResponse;
import java.util.List;
import java.util.Locale;

/** The placement and its plan as operators see them. Pure. */
final class PlacementView {
  private PlacementView() {}

  static PlacementResponse of(ClusterFacts facts, boolean isEnabled, List<Integer> pausing) {
    Plan plan = Planner.plan(facts);
    PlacementResponse.Builder response =
        PlacementResponse.newBuilder()
            .setEnabled(isEnabled)
            .addAllPausedBy(pausing)
            .setReplicas(facts.replicas())
            .setBalanced(plan.isBalanced())
            .addAllWaiting(plan.waiting())
            .addAllWarnings(Warnings.of(facts, isEnabled));
    facts.groups().stream()
        .filter(GroupFacts::isManual)
        .forEach(group -> response.addManualGroups(group.gid()));
    for (PlacementStep step : plan.steps()) {
      response
          .addStepsBuilder()
          .setAction(name(step.action()))
          .setGid(step.gid())
          .setFrom(step.from())
          .addAllTo(step.to())
          .setReason(step.reason());
    }
    for (NodeFacts node : facts.nodes().values()) {
      List<GroupFacts> held =
          facts.groups().stream()
              .filter(group -> group.gid() != Seats.GID && group.nodes().contains(node.id()))
              .toList();
      List<GroupFacts> led = held.stream().filter(group -> group.leader() == node.id()).toList();
      response
          .addNodesBuilder()
          .setNode(node.id())
          .setZone(node.domain().zone())
          .setHost(node.domain().host())
          .setState(node.isDrained() ? "drained" : name(node.health()))
          .setHoldsData(node.holdsData())
          .setReplicas(held.size())
          .setLeaders(led.size())
          .setBytes(held.stream().mapToLong(GroupFacts::bytes).sum())
          .setOperations(led.stream().mapToLong(GroupFacts::operations).sum());
    }
    return response.build();
  }

  private static String name(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
