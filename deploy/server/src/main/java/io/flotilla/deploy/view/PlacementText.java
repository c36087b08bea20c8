package io.flotilla.deploy.view;

import io.flotilla.deploy.config.Sizes;
import io.flotilla.v1.PlacedNode;
import io.flotilla.v1.PlacementResponse;
import io.flotilla.v1.PlannedStep;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;

/** The placement and its plan, as text or JSON. */
public final class PlacementText {
  private PlacementText() {}

  /** Whether placement runs, and if not, how to start it. */
  public static String headline(PlacementResponse placement) {
    if (placement.getPaused()) {
      return "placement is "
          + (placement.getEnabled() ? "" : "off and ")
          + "paused, so balancing and drains wait; 'ctl placement resume' continues them";
    }
    if (!placement.getEnabled()) {
      return "placement is off; 'ctl placement enable' turns it on";
    }
    if (placement.getPausedByCount() > 0) {
      return "placement is paused; to resume, restart node "
          + join(placement.getPausedByList())
          + " with placement.auto: true";
    }
    return "placement is on, replication factor " + placement.getReplicas() + balance(placement);
  }

  /** Zones, hosts, disks and groups placed by hand may leave no step that evens the counts out. */
  private static String balance(PlacementResponse placement) {
    if (!placement.getBalanced()) {
      return ", not balanced yet";
    }
    IntSummaryStatistics counts =
        placement.getNodesList().stream()
            .filter(node -> node.getHoldsData() && !node.getState().equals("drained"))
            .mapToInt(PlacedNode::getReplicas)
            .summaryStatistics();
    return counts.getCount() > 0 && counts.getMax() - counts.getMin() > 1
        ? ", no step left, but the replica counts are uneven"
        : ", balanced";
  }

  /** The leader zones in one line, if there are any. */
  public static Optional<String> leaderZones(List<String> zones) {
    return zones.isEmpty()
        ? Optional.empty()
        : Optional.of("leader zones: " + String.join(",", zones));
  }

  /** What is left to do, in one line. */
  public static String remaining(PlacementResponse placement) {
    List<String> parts = new ArrayList<>(placement.getWaitingList());
    if (placement.getStepsCount() > 0) {
      parts.add("steps planned: " + placement.getStepsCount());
    } else {
      parts.addAll(placement.getWarningsList());
    }
    return String.join("; ", parts);
  }

  /** Prints it for people. */
  public static void print(PrintStream out, PlacementResponse placement) throws IOException {
    out.println(headline(placement));
    leaderZones(placement.getLeaderZonesList()).ifPresent(out::println);
    // A controller before release 0.7.0 has neither setting.
    if (!placement.getFollowLoad().isEmpty()) {
      long rate = placement.getCopyRate();
      String limit = rate == 0 ? "unlimited" : Sizes.text(rate) + "/s for each node";
      out.println("follow load: " + placement.getFollowLoad() + "; copy rate: " + limit);
    }
    nodes(placement).print(out, Table.Format.TABLE);
    if (placement.getStepsCount() > 0) {
      out.println();
      steps(placement).print(out, Table.Format.TABLE);
    }
    if (placement.getManualGroupsCount() > 0) {
      out.println(
          "groups placed by hand: "
              + join(placement.getManualGroupsList())
              + "; 'ctl placement enable' hands them back");
    }
    placement.getWaitingList().forEach(line -> out.println("waiting: " + line));
    placement.getWarningsList().forEach(line -> out.println("warning: " + line));
  }

  /** Prints it as one JSON object. */
  public static void printJson(PrintStream out, PlacementResponse placement) throws IOException {
    JsonText.print(
        out,
        json -> {
          json.writeStartObject();
          json.writeBooleanField("enabled", placement.getEnabled());
          json.writeBooleanField("balanced", placement.getBalanced());
          json.writeNumberField("replicas", placement.getReplicas());
          json.writeBooleanField("paused", placement.getPaused());
          json.writeStringField("follow_load", placement.getFollowLoad());
          json.writeNumberField("copy_rate", placement.getCopyRate());
          JsonText.array(json, "leader_zones", placement.getLeaderZonesList());
          JsonText.array(json, "paused_by", placement.getPausedByList());
          JsonText.array(json, "manual_groups", placement.getManualGroupsList());
          nodes(placement).writeField(json, "nodes");
          steps(placement).writeField(json, "steps");
          JsonText.array(json, "waiting", placement.getWaitingList());
          JsonText.array(json, "warnings", placement.getWarningsList());
          json.writeEndObject();
        });
  }

  private static Table nodes(PlacementResponse placement) {
    return Table.of(placement.getNodesList())
        .column("node", PlacedNode::getNode)
        .column("zone", PlacedNode::getZone)
        .column("host", PlacedNode::getHost)
        .column("state", PlacedNode::getState)
        .column("replicas", PlacedNode::getReplicas)
        .column("leaders", PlacedNode::getLeaders)
        .column("bytes", PlacedNode::getBytes)
        .column("ops_min", PlacedNode::getOperations);
  }

  private static Table steps(PlacementResponse placement) {
    return Table.of(placement.getStepsList())
        .column("action", PlannedStep::getAction)
        .column("group", PlannedStep::getGid)
        .column("from", PlannedStep::getFrom)
        .column("to", PlannedStep::getToList)
        .column("reason", PlannedStep::getReason);
  }

  private static String join(List<Integer> ids) {
    return String.join(",", ids.stream().map(String::valueOf).toList());
  }
}
