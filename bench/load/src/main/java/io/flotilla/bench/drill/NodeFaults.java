package io.flotilla.bench.drill;

import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.StatusResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** Drills that kill, pause, isolate or restart nodes. One thread. */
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
  static void killLeaders(DrillContext stage) throws IOException {
    while (stage.goesOn()) {
      int node = victim(stage);
      RecordedLoad.Fault dead = kill(stage, node);
      stage.holdFully(DEAD_MILLIS_MIN + stage.random().nextInt(DEAD_MILLIS_SPREAD));
      stage.servers().start(node);
      dead.over();
      stage.hold(REST_MILLIS);
    }
  }

  /** Kills one, some or all nodes with SIGKILL, sometimes again during their recovery. */
  static void killAny(DrillContext stage) throws IOException {
    while (stage.goesOn()) {
      List<Integer> nodes = some(stage);
      RecordedLoad.Fault dead = stage.fault("kill -9 of nodes %s", nodes);
      killAll(stage, nodes);
      while (stage.random().nextInt(KILL_AGAIN_EVERY) == 0) {
        launchAll(stage, nodes);
        stage.holdFully(stage.random().nextInt(START_MILLIS));
        killAll(stage, nodes);
      }
      launchAll(stage, nodes);
      for (int node : nodes) {
        stage.servers().await(node);
      }
      dead.over();
      stage.hold(stage.random().nextInt(ALIVE_MILLIS_MAX));
    }
  }

  /** Kills a node, and returns the fault, which lasts until the node serves again. */
  static RecordedLoad.Fault kill(DrillContext stage, int node) throws IOException {
    RecordedLoad.Fault dead = stage.fault("kill -9 of node %d, %s", node, duties(stage, node));
    stage.servers().kill(node);
    return dead;
  }

  private static List<Integer> some(DrillContext stage) {
    List<Integer> nodes = new ArrayList<>(stage.site().nodes());
    int count = 1 + stage.random().nextInt(nodes.size());
    while (nodes.size() > count) {
      nodes.remove(stage.random().nextInt(nodes.size()));
    }
    return nodes;
  }

  private static void killAll(DrillContext stage, List<Integer> nodes) throws IOException {
    for (int node : nodes) {
      stage.servers().kill(node);
    }
  }

  private static void launchAll(DrillContext stage, List<Integer> nodes) throws IOException {
    for (int node : nodes) {
      stage.servers().launch(node);
    }
  }

  /** Suspends a node and resumes it later. */
  static void pause(DrillContext stage) throws IOException {
    while (stage.goesOn()) {
      int node = victim(stage);
      RecordedLoad.Fault frozen = stage.fault("pause of node %d, %s", node, duties(stage, node));
      stage.servers().freeze(node);
      try {
        stage.holdFully(FROZEN_MILLIS_MIN + stage.random().nextInt(FROZEN_MILLIS_SPREAD));
      } finally {
        stage.servers().thaw(node);
      }
      frozen.over();
      stage.hold(REST_MILLIS);
    }
  }

  /** Isolates one node after another. */
  static void partition(DrillContext stage) {
    while (stage.goesOn()) {
      isolate(stage, stage::holdFully);
      stage.hold(REST_MILLIS);
    }
  }

  /**
   * Isolates one node, sometimes in one direction only, while {@code hold} spends the given
   * milliseconds.
   */
  static void isolate(DrillContext stage, LongConsumer hold) {
    int node = victim(stage);
    int kind = stage.random().nextInt(4);
    String how = kind == 0 ? "cannot send" : kind == 1 ? "cannot receive" : "is cut off";
    RecordedLoad.Fault cut = stage.fault("node %d %s, %s", node, how, duties(stage, node));
    for (int other : stage.site().nodes()) {
      if (other != node && kind != 1) {
        stage.servers().cut(node, other);
      }
      if (other != node && kind != 0) {
        stage.servers().cut(other, node);
      }
    }
    try {
      hold.accept(CUT_MILLIS_MIN + stage.random().nextInt(CUT_MILLIS_SPREAD));
    } finally {
      stage.servers().heal();
    }
    cut.over();
  }

  /** Restarts the nodes one by one, as for an upgrade. */
  static void rollingRestart(DrillContext stage) throws IOException {
    while (stage.goesOn()) {
      for (int node : stage.site().nodes()) {
        if (stage.goesOn()) {
          RecordedLoad.Fault restart = stage.fault("restart of node %d", node);
          stage.servers().stop(node);
          stage.servers().start(node);
          restart.over();
          stage.hold(REST_MILLIS);
        }
      }
    }
  }

  /** Picks a group's leader, the controller's leader, or a random node. */
  private static int victim(DrillContext stage) {
    int anyNode = stage.any(stage.site().nodes());
    int kind = stage.random().nextInt(4);
    StatusResponse status = stage.status();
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
    return leaders.isEmpty() ? anyNode : stage.any(leaders);
  }

  /** Describes which groups the node leads. */
  private static String duties(DrillContext stage, int node) {
    StatusResponse status = stage.status();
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
