package io.flotilla.bench.drill;

import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.StatusResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** Drills that kill, pause or isolate nodes. One thread. */
final class NodeFaults {
  private static final long DEAD_MILLIS_MIN = 2_500;
  private static final int DEAD_MILLIS_SPREAD = 1_500;
  static final long REST_MILLIS = 1_500;
  private static final int KILL_AGAIN_EVERY = 3;

  /** About the startup time of a server. */
  private static final int START_MILLIS = 2_000;

  private static final int ALIVE_MILLIS_MAX = 8_000;
  private static final long FROZEN_MILLIS_MIN = 1_000;
  private static final int FROZEN_MILLIS_SPREAD = 3_000;
  private static final long CUT_MILLIS_MIN = 2_500;
  private static final int CUT_MILLIS_SPREAD = 2_500;

  private NodeFaults() {}

  /** Kills a node with SIGKILL and restarts it on its data a few seconds later. */
  static void killLeaders(DrillContext context) throws IOException {
    while (context.goesOn()) {
      int node = victim(context);
      RecordedLoad.Fault dead = kill(context, node);
      context.holdFully(DEAD_MILLIS_MIN + context.random().nextInt(DEAD_MILLIS_SPREAD));
      context.servers().start(node);
      dead.over();
      context.hold(REST_MILLIS);
    }
  }

  /** Kills one, some or all nodes with SIGKILL, sometimes again during their recovery. */
  static void killAny(DrillContext context) throws IOException {
    while (context.goesOn()) {
      List<Integer> nodes = some(context);
      RecordedLoad.Fault dead = context.fault("kill -9 of nodes %s", nodes);
      killAll(context, nodes);
      while (context.random().nextInt(KILL_AGAIN_EVERY) == 0) {
        launchAll(context, nodes);
        context.holdFully(context.random().nextInt(START_MILLIS));
        killAll(context, nodes);
      }
      launchAll(context, nodes);
      for (int node : nodes) {
        context.servers().await(node);
      }
      dead.over();
      context.hold(context.random().nextInt(ALIVE_MILLIS_MAX));
    }
  }

  /** Kills a node, and returns the fault, which lasts until the node serves again. */
  static RecordedLoad.Fault kill(DrillContext context, int node) throws IOException {
    RecordedLoad.Fault dead = context.fault("kill -9 of node %d, %s", node, duties(context, node));
    context.servers().kill(node);
    return dead;
  }

  private static List<Integer> some(DrillContext context) {
    List<Integer> nodes = new ArrayList<>(context.site().nodes());
    int count = 1 + context.random().nextInt(nodes.size());
    while (nodes.size() > count) {
      nodes.remove(/* index */ context.random().nextInt(nodes.size()));
    }
    return nodes;
  }

  private static void killAll(DrillContext context, List<Integer> nodes) throws IOException {
    for (int node : nodes) {
      context.servers().kill(node);
    }
  }

  private static void launchAll(DrillContext context, List<Integer> nodes) throws IOException {
    for (int node : nodes) {
      context.servers().launch(node);
    }
  }

  /** Suspends a node and resumes it later. */
  static void pause(DrillContext context) throws IOException {
    while (context.goesOn()) {
      int node = victim(context);
      RecordedLoad.Fault frozen =
          context.fault("pause of node %d, %s", node, duties(context, node));
      context.servers().freeze(node);
      try {
        context.holdFully(FROZEN_MILLIS_MIN + context.random().nextInt(FROZEN_MILLIS_SPREAD));
      } finally {
        context.servers().thaw(node);
      }
      frozen.over();
      context.hold(REST_MILLIS);
    }
  }

  /** Isolates one node after another. */
  static void partition(DrillContext context) {
    while (context.goesOn()) {
      isolate(context, context::holdFully);
      context.hold(REST_MILLIS);
    }
  }

  /**
   * Isolates one node, sometimes in one direction only, while {@code hold} spends the given
   * milliseconds.
   */
  static void isolate(DrillContext context, LongConsumer hold) {
    int node = victim(context);
    int kind = context.random().nextInt(4);
    String how = kind == 0 ? "cannot send" : kind == 1 ? "cannot receive" : "is cut off";
    RecordedLoad.Fault cut = context.fault("node %d %s, %s", node, how, duties(context, node));
    for (int other : context.site().nodes()) {
      if (other != node && kind != 1) {
        context.servers().cut(node, other);
      }
      if (other != node && kind != 0) {
        context.servers().cut(other, node);
      }
    }
    try {
      hold.accept(CUT_MILLIS_MIN + context.random().nextInt(CUT_MILLIS_SPREAD));
    } finally {
      context.servers().heal();
    }
    cut.over();
  }

  /** Picks a group's leader, the controller's leader, or a random node. */
  private static int victim(DrillContext context) {
    int anyNode = context.any(context.site().nodes());
    int kind = context.random().nextInt(4);
    StatusResponse status = context.status();
    if (kind == 0) {
      return anyNode;
    }
    if (kind == 1) {
      return status.getControllerLeader() == 0 ? anyNode : status.getControllerLeader();
    }
    List<Integer> leaders =
        status.getGroupsList().stream()
            .map(GroupStatusMessage::getLeader)
            .filter(leader -> leader != 0)
            .toList();
    return leaders.isEmpty() ? anyNode : context.any(leaders);
  }

  /** Describes which groups the node leads. */
  private static String duties(DrillContext context, int node) {
    StatusResponse status = context.status();
    String groups =
        status.getGroupsList().stream()
            .filter(group -> group.getLeader() == node)
            .map(group -> Integer.toString(group.getGid()))
            .collect(Collectors.joining(", "));
    boolean isController = status.getControllerLeader() == node;
    if (groups.isEmpty()) {
      return isController ? "leader of the controller" : "not a leader";
    }
    String noun = groups.contains(",") ? "groups " : "group ";
    return "leader of " + (isController ? "the controller and " : "") + noun + groups;
  }
}
