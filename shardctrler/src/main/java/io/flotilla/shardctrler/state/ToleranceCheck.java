package io.flotilla.shardctrler.state;

import io.flotilla.base.shard.GroupMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;

/**
 * Finds the groups that have lost a {@link Tolerance}, or that a drain would cost one. Pure: a view
 * of the state, which no replicated rule reads.
 *
 * <p>The controller keeps no history of tolerances. One counts as lost while the registered nodes
 * offer it and a group lacks it. So a cluster in two zones has lost nothing, and one whose third
 * zone is drained has, until the operator forgets those nodes.
 */
public final class ToleranceCheck {
  private final ControllerState state;
  private final Tolerance tolerance;
  private final List<FailureDomain> forController;
  private final List<FailureDomain> forData;

  /** By the number of voters, which is negated for the controller. */
  private final Map<Integer, Boolean> offers = new TreeMap<>();

  /**
   * Groups that depend on one domain.
   *
   * @param gids ascending, and not empty
   */
  public record Loss(Tolerance tolerance, String domain, List<Integer> gids) {}

  private ToleranceCheck(ControllerState state, Tolerance tolerance, IntPredicate counts) {
    this.state = state;
    this.tolerance = tolerance;
    this.forController = oneOfEachProcess(counts);
    this.forData = oneOfEachProcess(counts.and(state::holdsData));
  }

  /** For each lost tolerance, the first domain on which groups depend now. */
  public static List<Loss> lost(ControllerState state) {
    List<Loss> losses = new ArrayList<>();
    for (Tolerance each : Tolerance.values()) {
      new ToleranceCheck(state, each, _ -> true).firstLoss().ifPresent(losses::add);
    }
    return losses;
  }

  /**
   * The first tolerance that a group keeps through the drains of {@code before}, but not through
   * those of {@code after}. A group that is left with one or two replicas does not count, because
   * the operator has lowered the replication factor for that.
   */
  public static Optional<Tolerance> lostByDrain(ControllerState before, ControllerState after) {
    for (Tolerance each : Tolerance.values()) {
      ToleranceCheck without = withoutDrained(before, each);
      ToleranceCheck with = withoutDrained(after, each);
      for (GroupMembers group : after.groups()) {
        if (with.sizeAfterDrains(group) >= ReplicaGoals.FAULT_TOLERANT
            && !with.keeps(group)
            && before.group(group.gid()).filter(without::hasAndKeeps).isPresent()) {
          return Optional.of(each);
        }
      }
    }
    return Optional.empty();
  }

  private static ToleranceCheck withoutDrained(ControllerState state, Tolerance tolerance) {
    return new ToleranceCheck(state, tolerance, node -> !state.replacements.drained.contains(node));
  }

  private Optional<Loss> firstLoss() {
    SortedMap<String, List<Integer>> byDomain = new TreeMap<>();
    for (GroupMembers group : state.groups()) {
      List<FailureDomain> voters = members(group, live -> live.isOfLostDisk() ? 0 : live.to());
      tolerance
          .weakSpot(voters)
          .filter(_ -> isOffered(group, voters.size()))
          .ifPresent(
              name -> byDomain.computeIfAbsent(name, _ -> new ArrayList<>()).add(group.gid()));
    }
    return Optional.ofNullable(byDomain.firstEntry())
        .map(first -> new Loss(tolerance, first.getKey(), first.getValue()));
  }

  private boolean hasAndKeeps(GroupMembers group) {
    List<FailureDomain> settled = members(group, Replacement::freedNode);
    return tolerance.isOfferedBy(settled, settled.size()) && keeps(group);
  }

  /** While placement is off, the rules have chosen the targets already, and perhaps badly. */
  private boolean keeps(GroupMembers group) {
    return tolerance.weakSpot(members(group, Replacement::freedNode)).isEmpty()
        && isOffered(group, sizeAfterDrains(group));
  }

  private int sizeAfterDrains(GroupMembers group) {
    return Math.min(PlacementRules.settledSize(state, group), nodesFor(group).size());
  }

  private boolean isOffered(GroupMembers group, int voters) {
    return offers.computeIfAbsent(
        group.gid() == Seats.GID ? -voters : voters,
        _ -> tolerance.isOfferedBy(nodesFor(group), voters));
  }

  private List<FailureDomain> nodesFor(GroupMembers group) {
    return group.gid() == Seats.GID ? forController : forData;
  }

  /** During a replacement the map lists both nodes, and {@code omitted} chooses one of them. */
  private List<FailureDomain> members(GroupMembers group, ToIntFunction<Replacement> omitted) {
    Replacement live = state.replacements.live.get(group.gid());
    int other = live == null ? 0 : omitted.applyAsInt(live);
    return group.nodeIds().stream()
        .filter(node -> node != other)
        .map(node -> state.domainOf(group.nodes().get(group.placeOf(node))))
        .toList();
  }

  /** A process holds at most one replica of a group. */
  private List<FailureDomain> oneOfEachProcess(IntPredicate counts) {
    SortedMap<Integer, FailureDomain> byProcess = new TreeMap<>();
    state.nodes.forEach((node, address) -> {
      if (counts.test(node) && !state.isOutdated(node)) {
        byProcess.putIfAbsent(state.processOf(node), state.domainOf(address));
      }
    });
    return List.copyOf(byProcess.values());
  }
}
