package io.flotilla.deploy.plan;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.errorprone.annotations.FormatMethod;
import io.flotilla.base.text.Reasons;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.config.ConfigException;
import io.flotilla.deploy.config.ConfigReader;
import io.flotilla.deploy.config.NodeSettings;
import io.flotilla.sim.plan.Action;
import io.flotilla.sim.plan.Action.Verb;
import io.flotilla.sim.plan.Plan;
import io.flotilla.sim.plan.Step;
import io.flotilla.v1.NodeStatus;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * What the steps so far have made of a cluster. It refuses a step that cannot follow them. The
 * check of a plan and its run both go through this class. One thread at a time.
 */
public final class PlanState {
  private static final int STEPS_MAX = 100_000;

  private final Start start;
  private final NavigableMap<Integer, Condition> nodes = new TreeMap<>();
  private final NavigableSet<Integer> cutOff = new TreeSet<>();
  private final NavigableSet<Integer> drained = new TreeSet<>();
  private final NavigableSet<Integer> groups;
  private final Map<String, String> settings;
  private int replicas;
  private int stepsChecked;

  /** The condition of a node's process. */
  private enum Condition {
    RUNNING,
    DOWN,
    FROZEN
  }

  /**
   * A cluster before the first step.
   *
   * @param nodes the first node of each process
   * @param settings those that limit the values of other settings
   * @param commands the steps that the user has commands for; empty for a drill's own cluster
   */
  record Start(
      List<Integer> nodes,
      Collection<Integer> groups,
      int shards,
      int replicas,
      Map<String, String> settings,
      Optional<Set<String>> commands) {
    static Start of(Plan.Cluster own) {
      return new Start(
          ids(1, own.nodes()),
          ids(1, own.groups()),
          own.shards(),
          own.replicas(),
          Map.of(),
          Optional.empty());
    }
  }

  PlanState(Start start) {
    this.start = start;
    this.groups = new TreeSet<>(start.groups());
    this.settings = new TreeMap<>(start.settings());
    this.replicas = start.replicas();
    start.nodes().forEach(node -> nodes.put(node, Condition.RUNNING));
  }

  /** Checks a plan against its own cluster, and returns how many nodes that has in the end. */
  public static int check(Plan plan) {
    PlanState state = new PlanState(Start.of(plan.cluster()));
    state.checkAll(plan.steps());
    return state.nodes.size();
  }

  void checkAll(List<Step> steps) {
    for (Step step : steps) {
      require(
          step,
          ++stepsChecked <= STEPS_MAX,
          "the plan has over %d steps with its repeats",
          STEPS_MAX);
      if (step.action() instanceof Action.Repeat repeat) {
        boolean isTimed = !repeat.atLeast().isZero();
        int nodesBefore = nodes.size();
        // The second round shows whether a round can follow another.
        for (int round = 0; round < (isTimed ? 2 : repeat.times()); round++) {
          checkAll(repeat.steps());
        }
        require(
            step,
            !isTimed || nodes.size() == nodesBefore,
            "a repeat that adds nodes needs a count, not a time");
      } else {
        apply(step);
      }
    }
  }

  void apply(Step step) {
    Action action = step.action();
    if (action instanceof Action.AddNodes add) {
      requireCommand(step, StepReader.ADD_NODES);
      nextNodes(add.count()).forEach(node -> nodes.put(node, Condition.RUNNING));
      require(
          step,
          start.commands().isPresent() || nodes.size() <= PlanFile.NODES_MAX,
          "a drill's own cluster has at most %d nodes",
          PlanFile.NODES_MAX);
    } else if (action instanceof Action.Drain drain) {
      requireNodes(step, drain.nodes());
      drained.addAll(drain.nodes());
    } else if (action instanceof Action.Replicas change) {
      replicas = change.count();
      int left = nodes.size() - drained.size();
      require(
          step,
          replicas <= left,
          "%d replicas need as many nodes, and the cluster has %d by then",
          replicas,
          left);
    } else if (action instanceof Action.Join join) {
      requireNodes(step, join.nodes());
      require(
          step,
          join.group() > 0 && groups.add(join.group()),
          "group %d exists already",
          join.group());
    } else if (action instanceof Action.Leave leave) {
      requireGroup(step, leave.group());
      groups.remove(leave.group());
    } else if (action instanceof Action.Move move) {
      requireGroup(step, move.group());
      require(
          step,
          move.shard() < start.shards(),
          "there is no shard %d; the last is %d",
          move.shard(),
          start.shards() - 1);
    } else if (action instanceof Action.Roll roll) {
      requireCommand(step, StepReader.SET);
      requireCommand(step, Verb.RESTART.word());
      require(
          step,
          effectOf(step, roll.settings()).fitsTimingOf(effectOf(step, Map.of())),
          "a node with this timing cannot run beside the others; first set the shorter heartbeat and the longer election timeout");
      settings.putAll(roll.settings());
    } else if (action instanceof Action.Heal) {
      requireCommand(step, StepReader.HEAL);
      require(step, !cutOff.isEmpty(), "there is no partition to heal");
      cutOff.clear();
    } else if (action instanceof Action.Control control) {
      requireNodes(step, control.nodes());
      requireCommand(step, control.verb().word());
      control.nodes().forEach(node -> control(step, control.verb(), node));
    }
  }

  List<Integer> nextNodes(int count) {
    return ids(nodes.lastKey() + 1, count);
  }

  List<Integer> running() {
    return List.copyOf(Maps.filterValues(nodes, now -> now == Condition.RUNNING).keySet());
  }

  List<Integer> cutOff() {
    return List.copyOf(cutOff);
  }

  /** The nodes that may have replicas, and are down, frozen or cut off. */
  List<Integer> missing() {
    return nodes.keySet().stream()
        .filter(node -> nodes.get(node) != Condition.RUNNING || cutOff.contains(node))
        .filter(node -> !drained.contains(node))
        .toList();
  }

  /** What the steps have left of a running cluster, where nobody undoes them. */
  List<String> leftovers() {
    if (start.commands().isEmpty()) {
      return List.of();
    }
    return missing().stream()
        .map(
            node ->
                "warning: the plan leaves node "
                    + node
                    + switch (Objects.requireNonNull(nodes.get(node))) {
                      case DOWN -> " down; start it yourself";
                      case FROZEN -> " frozen; thaw it yourself";
                      case RUNNING -> " cut off; heal that yourself";
                    })
        .toList();
  }

  /**
   * Whether a group on these nodes has less than half of its replicas on each side of a partition.
   * Half may be enough, because a new replica is listed before it votes.
   */
  boolean lacksMajority(List<NodeStatus> cluster) {
    ListMultimap<Integer, Integer> processes = ArrayListMultimap.create();
    for (NodeStatus node : cluster) {
      int process = node.getProcess() == 0 ? node.getNode().getNode() : node.getProcess();
      node.getGroupsList().forEach(gid -> processes.put(gid, process));
      if (node.getController()) {
        processes.put(0, process);
      }
    }
    return processes.asMap().values().stream()
        .anyMatch(group -> 2 * largerSide(group) < group.size());
  }

  private long largerSide(Collection<Integer> group) {
    List<Integer> up =
        group.stream()
            .filter(node -> nodes.getOrDefault(node, Condition.RUNNING) == Condition.RUNNING)
            .toList();
    long apart = up.stream().filter(cutOff::contains).count();
    return Math.max(apart, up.size() - apart);
  }

  /** Whether a group can keep its majority while one of its nodes restarts. */
  boolean canSpareNode() {
    return replicas > 2;
  }

  /** The settings after a change, as a node would report them. */
  NodeSettings effectOf(Step step, Map<String, String> change) {
    Map<String, String> changed = new TreeMap<>(settings);
    changed.putAll(change);
    try {
      return ConfigReader.effectOf(step.place(), changed);
    } catch (ConfigException wrong) {
      throw CommandFailure.usage("%s", Reasons.of(wrong));
    }
  }

  private void control(Step step, Verb verb, int node) {
    Condition now = Objects.requireNonNull(nodes.get(node));
    boolean isPossible =
        switch (verb) {
          case KILL -> now != Condition.DOWN;
          case START -> now == Condition.DOWN;
          case THAW -> now == Condition.FROZEN;
          case STOP, RESTART, FREEZE -> now == Condition.RUNNING;
          case PARTITION -> true;
        };
    require(
        step,
        isPossible,
        "cannot %s node %d, because it is %s by then",
        verb.word(),
        node,
        now.name().toLowerCase(Locale.ROOT));
    switch (verb) {
      case KILL, STOP -> nodes.put(node, Condition.DOWN);
      case FREEZE -> nodes.put(node, Condition.FROZEN);
      case START, RESTART, THAW -> nodes.put(node, Condition.RUNNING);
      case PARTITION -> cutOff.add(node);
    }
  }

  private void requireNodes(Step step, List<Integer> named) {
    for (int node : named) {
      require(
          step,
          nodes.containsKey(node),
          "there is no node %d; the nodes by then are %s",
          node,
          nodes.keySet());
    }
  }

  private void requireGroup(Step step, int group) {
    require(
        step,
        groups.contains(group),
        "there is no group %d; the groups by then are %s",
        group,
        groups);
  }

  private void requireCommand(Step step, String word) {
    require(
        step,
        start.commands().map(given -> given.contains(word)).orElse(true),
        "with --endpoints, this step needs your command; add 'commands: {%s: ...}'",
        word);
  }

  @FormatMethod
  private static void require(Step step, boolean isSo, String otherwise, Object... arguments) {
    if (!isSo) {
      throw CommandFailure.usage(
          "%s: %s", step.place(), String.format(Locale.ROOT, otherwise, arguments));
    }
  }

  private static List<Integer> ids(int first, int count) {
    return IntStream.range(first, first + count).boxed().toList();
  }
}
