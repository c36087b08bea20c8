package io.flotilla.deploy.view;

import io.flotilla.v1.MoveMessage;
import io.flotilla.v1.MovesResponse;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.NodesResponse;
import io.flotilla.v1.ReplacementMessage;
import java.util.Map;

/** Formats the controller's lists as tables. */
public final class ClusterTables {
  private ClusterTables() {}

  /**
   * The nodes that have registered. Their processes appear if one runs several nodes, and {@code
   * draining} while a drained node still has replicas.
   */
  public static Table nodes(NodesResponse nodes) {
    return nodes(nodes, Map.of());
  }

  /** The same with a column for {@code releases}, unless there are none. */
  public static Table nodes(NodesResponse nodes, Map<Integer, String> releases) {
    Table.ByColumn<NodeStatus> table =
        Table.of(nodes.getNodesList()).column("node", node -> node.getNode().getNode());
    if (nodes.getNodesList().stream().anyMatch(node -> node.getProcess() != 0)) {
      table.column(
          "process", node -> node.getProcess() == 0 ? node.getNode().getNode() : node.getProcess());
    }
    table
        .column("client", node -> node.getNode().getClient())
        .column("peer", node -> node.getNode().getPeer())
        .column("zone", NodeStatus::getZone)
        .column("controller", NodeStatus::getController)
        .column("reachable", NodeStatus::getReachable)
        .column("drained", NodeStatus::getDrained)
        .column("groups", NodeStatus::getGroupsList)
        .column("links_down", NodeStatus::getLinksDownList);
    if (nodes.getNodesList().stream().anyMatch(ClusterTables::isDraining)) {
      table.column("draining", ClusterTables::isDraining);
    }
    if (!releases.isEmpty()) {
      table.column("release", node -> releases.getOrDefault(node.getNode().getNode(), ""));
    }
    return table;
  }

  /** The replica replacements. */
  public static Table replacements(MovesResponse moves) {
    return Table.of(moves.getReplacementsList())
        .column("move", ReplacementMessage::getId)
        .column("group", ReplacementMessage::getGid)
        .column("from", ReplacementMessage::getFrom)
        .column("to", ReplacementMessage::getTo)
        .column("phase", ReplacementMessage::getPhase)
        .column("reason", each -> reason(each.getReason(), each.getWaiting()));
  }

  /** The shard moves and their progress. */
  public static Table moves(MovesResponse moves) {
    return Table.of(moves.getMovesList())
        .column("move", MoveMessage::getId)
        .column("shard", MoveMessage::getShard)
        .column("from", MoveMessage::getFrom)
        .column("to", MoveMessage::getTo)
        .column("epoch", MoveMessage::getEpoch)
        .column("phase", MoveMessage::getPhase)
        .column("bytes", MoveMessage::getBytes)
        .column("of_bytes", MoveMessage::getTotalBytes)
        .column("bytes_s", MoveMessage::getBytesPerSecond)
        .column("eta_s", MoveMessage::getEtaSeconds)
        .column("rows", MoveMessage::getRows)
        .column("rounds", MoveMessage::getRounds)
        .column("pause_ms", MoveMessage::getPauseMs)
        .column("reason", each -> reason(each.getReason(), each.getWaiting()));
  }

  /** Why a move was aborted, or else why it waits. */
  private static String reason(String aborted, String waiting) {
    return aborted.isEmpty() ? waiting : aborted;
  }

  private static boolean isDraining(NodeStatus node) {
    return node.getDrained() && (node.getGroupsCount() > 0 || node.getController());
  }
}
