package io.flotilla.deploy.view;

import io.flotilla.v1.MoveMessage;
import io.flotilla.v1.MovesResponse;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.NodesResponse;
import io.flotilla.v1.ReplacementMessage;
import java.util.ArrayList;
import java.util.List;

/** Formats the controller's lists as tables. */
public final class ClusterTables {
  private ClusterTables() {}

  /** The nodes that have registered. Their processes appear if one runs several nodes. */
  public static Table nodes(NodesResponse nodes) {
    List<String> columns =
        new ArrayList<>(
            List.of(
                "node",
                "client",
                "peer",
                "zone",
                "controller",
                "reachable",
                "drained",
                "groups",
                "links_down"));
    boolean hasSiblings = nodes.getNodesList().stream().anyMatch(node -> node.getProcess() != 0);
    if (hasSiblings) {
      columns.add(1, "process");
    }
    Table table = new Table(columns.toArray(String[]::new));
    for (NodeStatus node : nodes.getNodesList()) {
      int id = node.getNode().getNode();
      List<Object> cells =
          new ArrayList<>(
              List.of(
                  id,
                  node.getNode().getClient(),
                  node.getNode().getPeer(),
                  node.getZone(),
                  node.getController(),
                  node.getReachable(),
                  node.getDrained(),
                  node.getGroupsList(),
                  node.getLinksDownList()));
      if (hasSiblings) {
        cells.add(1, node.getProcess() == 0 ? id : node.getProcess());
      }
      table.row(cells.toArray());
    }
    return table;
  }

  /** The replica replacements. */
  public static Table replacements(MovesResponse moves) {
    Table table = new Table("move", "group", "from", "to", "phase", "reason");
    for (ReplacementMessage each : moves.getReplacementsList()) {
      table.row(
          each.getId(),
          each.getGid(),
          each.getFrom(),
          each.getTo(),
          each.getPhase(),
          each.getReason());
    }
    return table;
  }

  /** The shard moves and their progress. */
  public static Table moves(MovesResponse moves) {
    Table table =
        new Table(
            "move",
            "shard",
            "from",
            "to",
            "epoch",
            "phase",
            "bytes",
            "of_bytes",
            "bytes_s",
            "eta_s",
            "rows",
            "rounds",
            "pause_ms",
            "reason");
    for (MoveMessage move : moves.getMovesList()) {
      table.row(
          move.getId(),
          move.getShard(),
          move.getFrom(),
          move.getTo(),
          move.getEpoch(),
          move.getPhase(),
          move.getBytes(),
          move.getTotalBytes(),
          move.getBytesPerSecond(),
          move.getEtaSeconds(),
          move.getRows(),
          move.getRounds(),
          move.getPauseMs(),
          move.getReason());
    }
    return table;
  }
}
