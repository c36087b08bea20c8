package io.flotilla.shardctrler.state;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.shard.LeaderZones;
import io.flotilla.internal.v1.ControllerBlob;
import io.flotilla.internal.v1.ControllerEntry;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.PlacementCommand;
import io.flotilla.v1.SteerPlacementRequest;

/** Encodes the commands and the state of automatic placement. */
final class PlacementCodec {
  private PlacementCodec() {}

  static void encode(PlacementCommand command, ControllerEntry.Placement.Builder entry) {
    switch (command) {
      case PlacementCommand.Enable enable ->
          entry.getEnableBuilder().setReplicas(enable.replicas()).setInitial(enable.isInitial());
      case PlacementCommand.Disable _ -> entry.setDisable(true);
      case PlacementCommand.AddGroups add ->
          CommandCodec.encodeJoin(
              new CtrlCommand.Join(add.groups(), false), entry.getAddGroupsBuilder());
      case PlacementCommand.PlaceReplica place ->
          entry
              .getPlaceReplicaBuilder()
              .setGid(place.gid())
              .setFrom(place.from())
              .setTo(place.to());
      case PlacementCommand.TakeOver takeOver ->
          CommandCodec.encodeJoin(takeOver.join(), entry.getTakeOverBuilder());
      case PlacementCommand.KeepLeader keep ->
          entry.getKeepLeaderBuilder().setGid(keep.gid()).setNode(keep.node());
      case PlacementCommand.SetLeaderZones set ->
          entry.getLeaderZonesBuilder().addAllNames(set.zones().names());
      case PlacementCommand.Shrink shrink -> entry.setShrink(shrink.replicas());
      case PlacementCommand.Steer steer -> entry.setSteer(steer.settings().toByteString());
      case PlacementCommand.ForgetNode forget -> entry.setForgetNode(forget.node());
    }
  }

  static PlacementCommand decode(ControllerEntry.Placement entry)
      throws InvalidProtocolBufferException {
    return switch (entry.getCommandCase()) {
      case ENABLE ->
          new PlacementCommand.Enable(
              entry.getEnable().getReplicas(), entry.getEnable().getInitial());
      case DISABLE -> new PlacementCommand.Disable();
      case ADD_GROUPS ->
          new PlacementCommand.AddGroups(CommandCodec.join(entry.getAddGroups()).groups());
      case PLACE_REPLICA ->
          new PlacementCommand.PlaceReplica(
              entry.getPlaceReplica().getGid(),
              entry.getPlaceReplica().getFrom(),
              entry.getPlaceReplica().getTo());
      case TAKE_OVER -> new PlacementCommand.TakeOver(CommandCodec.join(entry.getTakeOver()));
      case KEEP_LEADER ->
          new PlacementCommand.KeepLeader(
              entry.getKeepLeader().getGid(), entry.getKeepLeader().getNode());
      case LEADER_ZONES ->
          new PlacementCommand.SetLeaderZones(
              new LeaderZones(entry.getLeaderZones().getNamesList()));
      case SHRINK -> new PlacementCommand.Shrink(entry.getShrink());
      case STEER -> new PlacementCommand.Steer(SteerPlacementRequest.parseFrom(entry.getSteer()));
      case FORGET_NODE -> new PlacementCommand.ForgetNode(entry.getForgetNode());
      case COMMAND_NOT_SET -> throw new InvalidProtocolBufferException("no placement command");
    };
  }

  /** Writes nothing for an empty state, as release 0.1.0 does. */
  static void save(PlacementState state, ControllerBlob.Builder blob) {
    ControllerBlob.Placement.Builder saved =
        ControllerBlob.Placement.newBuilder()
            .setEnabled(state.isEnabled)
            .setShrinking(state.isShrinking)
            .setPaused(state.isPaused)
            .setFollowLoad(state.followLoad == FollowLoad.LEADERS ? "" : state.followLoad.label())
            .setCopyRate(state.copyRate)
            .setReplicas(state.replicas)
            .setGroupsMade(state.groupsMade)
            .addAllLeaderZones(state.leaderZones.names())
            .addAllManualGroups(state.manualGroups)
            .addAllManualShards(state.manualShards);
    state.hosts.forEach((node, host) -> saved.addHostsBuilder().setNode(node).setHost(host));
    state.processes.forEach(
        (node, first) -> saved.addSiblingsBuilder().setNode(node).setProcess(first));
    state.manualLeaders.forEach(
        (gid, node) -> saved.addManualLeadersBuilder().setGid(gid).setNode(node));
    state.successors.forEach((gid, node) -> saved.addSuccessorsBuilder().setGid(gid).setNode(node));
    if (saved.build().getSerializedSize() > 0) {
      blob.setPlacement(saved);
    }
  }

  static void restore(ControllerBlob.Placement saved, PlacementState state) {
    state.isEnabled = saved.getEnabled();
    state.isShrinking = saved.getShrinking();
    state.isPaused = saved.getPaused();
    state.followLoad = FollowLoad.of(saved.getFollowLoad()).orElse(FollowLoad.LEADERS);
    state.copyRate = saved.getCopyRate();
    state.replicas = saved.getReplicas();
    state.groupsMade = saved.getGroupsMade();
    state.leaderZones = new LeaderZones(saved.getLeaderZonesList());
    state.manualGroups.addAll(saved.getManualGroupsList());
    state.manualShards.addAll(saved.getManualShardsList());
    saved.getHostsList().forEach(each -> state.hosts.put(each.getNode(), each.getHost()));
    saved.getSiblingsList().forEach(each -> state.processes.put(each.getNode(), each.getProcess()));
    saved
        .getManualLeadersList()
        .forEach(each -> state.manualLeaders.put(each.getGid(), each.getNode()));
    saved.getSuccessorsList().forEach(each -> state.successors.put(each.getGid(), each.getNode()));
  }
}
