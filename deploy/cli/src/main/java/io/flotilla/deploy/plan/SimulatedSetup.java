package io.flotilla.deploy.plan;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Reasons;
import io.flotilla.base.tls.Tls;
import io.flotilla.bench.simulation.plan.Setup;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.config.ConfigException;
import io.flotilla.deploy.config.ConfigReader;
import io.flotilla.deploy.config.Keys;
import io.flotilla.deploy.config.ServerConfig;
import io.flotilla.deploy.config.Sizes;
import io.flotilla.raft.RaftConfig;
import io.flotilla.sim.plan.Action;
import io.flotilla.sim.plan.Plan;
import io.flotilla.sim.plan.Step;
import io.flotilla.v1.JoinGroup;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.PlacedNode;
import io.flotilla.v1.PlacementResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the cluster on which a plan is simulated, and refuses what the simulator cannot play. */
public final class SimulatedSetup {
  /** The simulated nodes obey these settings, or behave the same with any value. */
  private static final List<String> SETTINGS =
      Stream.of(
              Keys.HEARTBEAT,
              Keys.ELECTION,
              Keys.PROFILE,
              Keys.LEASE,
              Keys.LOG_LEVEL,
              Keys.LOG_FORMAT)
          .map(Keys::path)
          .toList();

  /** The simulated nodes also obey these, but only from their first start. */
  private static final List<String> STARTING_SETTINGS =
      Stream.concat(
              SETTINGS.stream(), Stream.of(Keys.REPLACE_AFTER.path(), Keys.PLACEMENT_AUTO.path()))
          .toList();

  // Beyond these limits, a single seed would compute for minutes.
  private static final Duration PLAN_MAX = Duration.ofHours(1);
  private static final Duration HEARTBEAT_MIN = Duration.ofMillis(10);
  private static final Duration ELECTION_MAX = Duration.ofSeconds(10);

  /** The first nodes of a simulated cluster begin as its controller. */
  private static final int CONTROLLERS = 3;

  private SimulatedSetup() {}

  /** The cluster that the plan describes. */
  public static Setup ofOwn(Plan plan) {
    Map<String, String> settings =
        Maps.filterKeys(plan.cluster().settings(), STARTING_SETTINGS::contains);
    requireTiming("cluster.settings", timing(settings, Map.of()));
    check(plan, PlanState.Start.of(plan.cluster()), false);
    return Setup.of(
        plan.cluster(), configOf(settings).placement(), changed -> timing(settings, changed));
  }

  /** The keys of a plan that its simulation leaves out, or plays only in part. */
  static List<String> unplayed(Plan plan, Setup setup) {
    List<String> keys = new ArrayList<>();
    if (setup.dataBytes() > 0 && setup.dataBytes() < plan.cluster().dataBytes()) {
      keys.add("cluster.data beyond " + Sizes.text(setup.dataBytes()));
    }
    plan.cluster().settings().keySet().stream()
        .filter(key -> !STARTING_SETTINGS.contains(key))
        .forEach(key -> keys.add("the setting " + key));
    plan.load().rate().ifPresent(rate -> keys.add("load.rate"));
    if (plan.load().transactions()) {
      keys.add("load.transactions");
    }
    plan.load().valueBytes().ifPresent(bytes -> keys.add("load.value-bytes"));
    if (!plan.preserve().isEmpty()) {
      keys.add("preserve");
    }
    return keys;
  }

  /** The nodes, zones, groups and timing of a running cluster, which is only read. */
  public static Setup ofGiven(Plan plan, List<String> endpoints, Tls tls) {
    try (ClusterProbe cluster = new ClusterProbe(endpoints, tls, line -> {})) {
      List<NodeStatus> nodes = cluster.learnNodes();
      PlacementResponse placement = cluster.placement();
      requireUsual(nodes, placement);
      ShardMap map = cluster.map();
      Map<String, String> settings =
          Maps.filterKeys(cluster.settings(1).shared().values(), STARTING_SETTINGS::contains);
      requireTiming("--endpoints", timing(settings, Map.of()));
      List<Integer> ids = nodes.stream().map(node -> node.getNode().getNode()).toList();
      check(
          plan,
          new PlanState.Start(
              ids,
              map.groups().keySet(),
              placement.getReplicas(),
              map.shardCount(),
              settings,
              Optional.empty()),
          true);
      return new Setup(
          nodes.stream().map(NodeStatus::getZone).toList(),
          nodes.size(),
          placement.getReplicas(),
          map.shardCount(),
          map.groups().values().stream()
              .map(group ->
                  JoinGroup.newBuilder().setGid(group.gid()).addAllNodes(group.nodeIds()).build())
              .toList(),
          0,
          configOf(settings).placement(),
          changed -> timing(settings, changed));
    }
  }

  private static void requireUsual(List<NodeStatus> nodes, PlacementResponse placement) {
    for (int id = 1; id <= nodes.size(); id++) {
      NodeStatus node = nodes.get(id - 1);
      require(node.getProcess() == 0, "a process runs several nodes");
      require(node.getNode().getNode() == id, "its ids leave out node " + id);
      require(
          node.getReachable() && !node.getDrained(), "node " + id + " is unresponsive or drained");
      require(id > CONTROLLERS || node.getController(), "the controller is not on node " + id);
    }
    require(
        placement.getNodesList().stream().allMatch(PlacedNode::getHoldsData),
        "a node lacks the role data");
    require(
        placement.getEnabled() && !placement.getPaused() && placement.getPausedByCount() == 0,
        "its placement is off or paused");
    require(placement.getManualGroupsCount() == 0, "some groups are placed by hand");
    require(placement.getBalanced(), "its placement is not balanced yet");
  }

  private static void require(boolean isSo, String otherwise) {
    if (!isSo) {
      throw CommandFailure.usage(
          "this cluster cannot be simulated, because %s; leave --endpoints out, and describe it under 'cluster' in the plan",
          otherwise);
    }
  }

  private static void check(Plan plan, PlanState.Start start, boolean isGiven) {
    new PlanState(start).checkPlan(plan);
    Map<String, String> changed = new TreeMap<>();
    for (Step step : plan.allSteps()) {
      if (step.action() instanceof Action.Run) {
        throw CommandFailure.usage(
            "%s: a simulation cannot run your command; write what it does as other steps",
            step.place());
      }
      if (step.action() instanceof Action.Roll roll) {
        if (!SETTINGS.containsAll(roll.settings().keySet())) {
          throw CommandFailure.usage(
              "%s: a simulation can set only %s; write 'restart' to play the restarts alone",
              step.place(), String.join(", ", SETTINGS));
        }
        // A running node does not tell whether its file overrides the profile.
        if (isGiven && roll.settings().containsKey(Keys.PROFILE.path())) {
          throw CommandFailure.usage(
              "%s: with --endpoints, a simulation needs raft.heartbeat and raft.election in place of the profile",
              step.place());
        }
        changed.putAll(roll.settings());
        requireTiming(step.place(), timing(start.settings(), changed));
      }
    }
    var _ =
        checkedLength(Stream.concat(plan.steps().stream(), plan.finalSteps().stream()).toList());
  }

  /** The time that the waits and repeats take at least. */
  private static Duration checkedLength(List<Step> steps) {
    Duration length = Duration.ZERO;
    for (Step step : steps) {
      if (step.action() instanceof Action.Wait wait) {
        length = length.plus(wait.time());
      } else if (step.action() instanceof Action.Repeat repeat) {
        length =
            length.plus(
                Comparators.max(
                    repeat.atLeast(), checkedLength(repeat.steps()).multipliedBy(repeat.times())));
      }
      if (length.compareTo(PLAN_MAX) > 0) {
        throw CommandFailure.usage("%s: a simulated plan may take at most an hour", step.place());
      }
    }
    return length;
  }

  private static void requireTiming(String place, RaftConfig raft) {
    if (raft.heartbeatNanos() < HEARTBEAT_MIN.toNanos()
        || raft.electionMaxNanos() > ELECTION_MAX.toNanos()) {
      throw CommandFailure.usage(
          "%s: a simulation needs a raft.heartbeat of at least %dms, and a raft.election of at most %ds",
          place, HEARTBEAT_MIN.toMillis(), ELECTION_MAX.toSeconds());
    }
  }

  private static RaftConfig timing(Map<String, String> initial, Map<String, String> changed) {
    Map<String, String> settings = new TreeMap<>(initial);
    settings.putAll(changed);
    return configOf(settings).raft();
  }

  private static ServerConfig configOf(Map<String, String> settings) {
    try {
      return ConfigReader.configOf("--simulate", settings);
    } catch (ConfigException wrong) {
      throw CommandFailure.usage("%s", Reasons.of(wrong));
    }
  }
}
