package io.flotilla.deploy.plan;

import com.google.common.collect.Maps;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.fitness.Condition;
import io.flotilla.raft.fitness.GroupHealth;
import io.flotilla.raft.fitness.HealthLine.Gravity;
import io.flotilla.raft.fitness.StopCheck;
import io.flotilla.sim.plan.Faults;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the nodes have reported at one moment, and how that differs from what the plan has done.
 * Pure.
 *
 * <p>A finding has no figure in its text, so that two surveys can be compared. Slowness and
 * frequent restarts are no findings, because a drill's load and steps cause them.
 */
final class Survey {
  private static final List<Gravity> GRAVE = List.of(Gravity.CRITICAL, Gravity.SPREADING);

  private final List<Integer> members;
  private final Map<Integer, NodeHealth> nodes;
  private final Map<Integer, ProcessRun> runs;
  private final List<GroupHealth> groups;

  /** Something that is wrong with the cluster, and that no fault of the plan explains. */
  record Finding(Kind kind, String text) {}

  enum Kind {
    /** A node does not respond. */
    SILENCE,
    /** Replicas differ. The cluster repairs that, but it must never happen. */
    DIVERGENCE,
    /** A grave condition of a node, such as a full or damaged disk. */
    GRAVE,
    /** It is normal for a moment after a step, as an election is. */
    UNSETTLED
  }

  /**
   * Tells the runs of a node's process apart. A directory counts its starts, and an emptied one
   * gets a new store id.
   */
  record ProcessRun(long store, long life) {}

  /** One direction of the connection between two nodes. */
  record Link(int from, int to) {}

  /**
   * @param members the nodes that the cluster needs
   * @param runs those of the nodes that have started
   */
  Survey(Collection<Integer> members, NodeReports reports, Map<Integer, ProcessRun> runs) {
    this.members = List.copyOf(members);
    this.nodes = reports.byNode();
    this.runs = runs;
    this.groups = reports.groups();
  }

  Map<Integer, ProcessRun> runs() {
    return runs;
  }

  /** The recent unplanned restarts of each node that has started. */
  Map<Integer, Integer> crashes() {
    return Maps.transformValues(
        Maps.filterKeys(nodes, node -> hasStarted(node) && runs.containsKey(node)),
        report -> report.getFitness().getUnplannedRestarts());
  }

  List<Integer> members() {
    return members;
  }

  boolean responds(int node) {
    return nodes.containsKey(node);
  }

  /** Whether a data group can keep its majority while one of its nodes restarts. */
  boolean canSpareNode() {
    return StopCheck.canEverAgree(groups);
  }

  /** The groups that have no majority of running voters on one side of the partitions. */
  List<String> withoutMajority(Faults faults) {
    return groups.stream()
        .filter(group -> !hasMajority(group, faults))
        .map(group -> GroupId.nameOf(group.gid()))
        .toList();
  }

  /** Whether a node should run, but does not yet or no longer. */
  boolean missesNode(Faults faults) {
    return members.stream().anyMatch(node -> !hasStarted(node) && !faults.excusesSilence(node));
  }

  /** The links that a responding node watches: those to the nodes that share a group with it. */
  Set<Link> links() {
    Set<Link> links = new LinkedHashSet<>();
    for (GroupHealth group : groups) {
      List<Integer> voters = group.voters();
      for (int from : voters.stream().filter(this::responds).toList()) {
        voters.stream().filter(to -> to != from).forEach(to -> links.add(new Link(from, to)));
      }
    }
    return links;
  }

  boolean isDown(Link link) {
    return nodes
        .getOrDefault(link.from(), NodeHealth.getDefaultInstance())
        .getLinksDownList()
        .contains(link.to());
  }

  /** Causes come before their effects. */
  Set<Finding> findings(Faults faults) {
    Set<Finding> found = new LinkedHashSet<>();
    for (int node : members) {
      if (!responds(node) && !faults.excusesSilence(node)) {
        found.add(new Finding(Kind.SILENCE, "node " + node + " does not respond"));
      }
    }
    nodes.values().forEach(report -> found.addAll(ofConditions(report)));
    for (Link link : links()) {
      if (isDown(link) && responds(link.to()) && !faults.separates(link.from(), link.to())) {
        found.add(
            unsettled("the link from node " + link.from() + " to node " + link.to() + " is down"));
      }
    }
    // A partition leaves nodes unready and replicas behind, on whichever side is the smaller.
    if (faults.cutOff().isEmpty()) {
      // A grave condition may also make a node unfit, and is named once.
      List<String> named = found.stream().map(Finding::text).toList();
      ofReplicas().stream().filter(each -> !named.contains(each.text())).forEach(found::add);
    }
    groups.forEach(group -> found.addAll(ofGroup(group, faults)));
    return found;
  }

  private static List<Finding> ofConditions(NodeHealth report) {
    return Condition.of(report).stream()
        .filter(each -> !each.line().isLatent() && GRAVE.contains(each.line().gravity()))
        .map(each -> new Finding(Kind.GRAVE, "node " + report.getNode() + " " + each.phrase()))
        .toList();
  }

  private List<Finding> ofReplicas() {
    List<Finding> found = new ArrayList<>();
    nodes.forEach((node, report) -> {
      if (Condition.NOT_READY.isIn(report)) {
        found.add(unsettled("node " + node + " " + Condition.NOT_READY.phrase()));
      } else if (groups.stream().anyMatch(group -> group.weak().contains(node))) {
        found.add(unsettled("node " + node + " " + weaknessOf(report)));
      }
    });
    return found;
  }

  private static String weaknessOf(NodeHealth report) {
    return Condition.faultsOf(report).stream()
        .filter(fault -> fault != Condition.CRASHES)
        .map(Condition::phrase)
        .findFirst()
        .orElse("has a replica that is behind or does not work");
  }

  private List<Finding> ofGroup(GroupHealth group, Faults faults) {
    String name = GroupId.nameOf(group.gid());
    List<Finding> found = new ArrayList<>();
    if (!hasMajority(group, faults)) {
      found.add(unsettled(name + " has no majority"));
    } else if (!group.isAvailable()) {
      found.add(unsettled(name + " does not serve"));
    }
    if (!group.diverged().isEmpty()) {
      found.add(new Finding(Kind.DIVERGENCE, name + " has replicas that differ"));
    }
    return found;
  }

  /** The nodes need seconds to report a link as down, and to report it as up again. */
  private boolean hasMajority(GroupHealth group, Faults faults) {
    for (int node : group.voters()) {
      Predicate<Integer> isOnItsSide = other -> hasStarted(other) && !faults.separates(node, other);
      if (group.hasMajorityOn(isOnItsSide)) {
        return true;
      }
    }
    return false;
  }

  private boolean hasStarted(int node) {
    return !nodes.getOrDefault(node, NodeHealth.getDefaultInstance()).getCluster().isEmpty();
  }

  private static Finding unsettled(String text) {
    return new Finding(Kind.UNSETTLED, text);
  }
}
