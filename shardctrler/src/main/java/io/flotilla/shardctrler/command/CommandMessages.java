package io.flotilla.shardctrler.command;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.call.NodeMessages;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.internal.v1.ControllerBlob;
import io.flotilla.internal.v1.MoveFigures;
import io.flotilla.internal.v1.RegisterRequest;

/** Conversions shared by the log, the checkpoint and the calls between nodes. */
public final class CommandMessages {
  private CommandMessages() {}

  /** The log command for a registration. */
  public static CtrlCommand.Register command(RegisterRequest request) {
    return new CtrlCommand.Register(
        NodeMessages.node(request.getNode()),
        request.getZone(),
        !request.getWithoutData(),
        FeatureLevel.of(request.getFeatureLevel()),
        request.getHost(),
        request.getProcess());
  }

  /** Encodes a move's figures. */
  public static MoveFigures figures(MoveStats tally) {
    return MoveFigures.newBuilder()
        .setBytes(tally.bytes())
        .setRows(tally.rows())
        .setRounds(tally.rounds())
        .setPauseNanos(tally.pauseNanos())
        .build();
  }

  /** Decodes a move's figures. */
  public static MoveStats tally(MoveFigures figures) {
    return new MoveStats(
        figures.getBytes(), figures.getRows(), figures.getRounds(), figures.getPauseNanos());
  }

  public static ControllerBlob.Shard shard(int shard, ShardEntry entry) {
    return ControllerBlob.Shard.newBuilder()
        .setShard(shard)
        .setTarget(entry.target())
        .setOwner(entry.owner())
        .setEpoch(entry.epoch())
        .build();
  }

  public static ShardEntry entry(ControllerBlob.Shard shard) {
    return new ShardEntry(shard.getTarget(), shard.getOwner(), shard.getEpoch());
  }

  public static ControllerBlob.Group group(GroupMembers group) {
    return ControllerBlob.Group.newBuilder()
        .setGid(group.gid())
        .setIncarnation(group.incarnation())
        .addAllNodes(group.nodes().stream().map(NodeMessages::voter).toList())
        .addAllReplicas(group.replicas())
        .addAllFounders(group.founders())
        .build();
  }

  public static GroupMembers members(ControllerBlob.Group group) {
    return new GroupMembers(
        group.getGid(),
        group.getIncarnation(),
        group.getNodesList().stream().map(NodeMessages::node).toList(),
        group.getReplicasList(),
        group.getFoundersList());
  }
}
