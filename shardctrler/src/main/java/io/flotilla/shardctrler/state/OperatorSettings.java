package io.flotilla.shardctrler.state;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.internal.v1.ControllerBlob;
import io.flotilla.internal.v1.OrdersReport;
import io.flotilla.internal.v1.SeatsRequest;
import java.util.List;
import java.util.Optional;

/**
 * Carries automatic placement, pins, drains and other sites from a lost controller to the rebuilt
 * one. Pure.
 */
public final class OperatorSettings {
  private OperatorSettings() {}

  /** What a surviving replica knows. */
  public static OrdersReport of(ControllerState state) {
    ControllerBlob.Builder blob = ControllerBlob.newBuilder();
    PlacementCodec.save(state.placement(), blob);
    return OrdersReport.newBuilder()
        .setMapVersion(state.map().version())
        .setPlacement(blob.getPlacementBuilder().clearHosts().clearSiblings().clearSuccessors())
        .addAllPinned(state.pinned())
        .setSites(state.sites().encode())
        .addAllDrained(state.replacements.drained)
        .build();
  }

  /**
   * Without a survivor, the gids tell which groups placement has made. The report has version 0.
   */
  public static OrdersReport guess(ShardMap map) {
    List<Integer> manual =
        map.groups().keySet().stream().filter(gid -> gid < PlacementState.FIRST_GID).toList();
    OrdersReport.Builder orders = OrdersReport.newBuilder();
    if (manual.size() < map.groups().size()) {
      orders
          .getPlacementBuilder()
          .setEnabled(true)
          .setGroupsMade(map.groups().size())
          .addAllManualGroups(manual);
    }
    return orders.build();
  }

  /** What an interrupted rebuild has taken over from a survivor, and left in its fence. */
  public static Optional<OrdersReport> leftIn(SeatsRequest fence) {
    return fence.getState().isEmpty()
        ? Optional.empty()
        : Optional.of(of(StateCodec.decode(fence.getState(), fence.getShards())));
  }

  static void restore(OrdersReport orders, ControllerState state) {
    PlacementCodec.restore(orders.getPlacement(), state.placement());
    // The survivor may have missed that the replication factor was raised again.
    state.placement().isShrinking = false;
    if (state.placement().isEnabled) {
      state.placement().replicas = PlacementRules.replicasWanted(state);
    }
    state.sites().restore(orders.getSites());
    state.pinned.addAll(orders.getPinnedList());
    orders.getDrainedList().stream()
        .filter(state.nodes::containsKey)
        .forEach(state.replacements.drained::add);
  }
}
