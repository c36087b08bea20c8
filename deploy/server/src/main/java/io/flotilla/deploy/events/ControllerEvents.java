package io.flotilla.deploy.events;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Plural;
import io.flotilla.base.text.Printable;
import io.flotilla.deploy.events.Event.Kind;
import io.flotilla.raft.GroupId;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.state.Move;
import io.flotilla.shardctrler.state.Replacement;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Logs the controller's decisions by comparing samples of its state. So it sees the changes that
 * operators ask for and those that the cluster makes itself. Owned by the loop.
 */
public final class ControllerEvents {
  private final EventLog log;
  private Optional<Sample> last = Optional.empty();

  private record Sample(
      ShardMap map,
      Map<Integer, NodeAddress> nodes,
      Map<Integer, String> zones,
      Set<Integer> drained,
      Set<Integer> leaving,
      Map<Long, Move> moves,
      Set<Replacement> replacing,
      Set<Replacement> replaced,
      int featureLevel) {
    static Sample of(ControllerState state) {
      Map<Long, Move> moves = new TreeMap<>();
      Stream.concat(state.finished().stream(), state.moves().stream())
          .filter(move -> !move.isFirstOwnership())
          .forEach(move -> moves.put(move.id(), move));
      return new Sample(
          state.map(),
          new TreeMap<>(state.nodes()),
          Maps.toMap(state.nodes().keySet(), state::zoneOf),
          new TreeSet<>(state.replacements().drained()),
          new TreeSet<>(state.leaving()),
          moves,
          new LinkedHashSet<>(state.replacements().live().values()),
          new LinkedHashSet<>(state.replacements().ended()),
          state.featureLevel());
    }
  }

  public ControllerEvents(EventLog log) {
    this.log = log;
  }

  /** Logs what has changed since the last sample. The first sample logs nothing. */
  public void sample(ControllerState state) {
    Sample now = Sample.of(state);
    Sample before = last.orElse(now);
    last = Optional.of(now);
    nodes(before, now);
    joins(before, now);
    moves(before, now);
    replacements(before, now);
    Sets.difference(before.map().groups().keySet(), now.map().groups().keySet())
        .forEach(gid -> removed(gid, before, now));
    if (now.featureLevel() != before.featureLevel()) {
      log.info(Kind.CLUSTER, "the cluster uses feature level %d", now.featureLevel());
    }
  }

  /**
   * Whether a sample must not wait for its interval. A group could join and leave meanwhile, and
   * changes before the first sample are not logged.
   */
  public boolean isUrgent(ControllerState state) {
    return last.isEmpty() || last.get().map().groups().size() != state.map().groups().size();
  }

  /** Makes the next sample the first. */
  public void reset() {
    last = Optional.empty();
  }

  private void nodes(Sample before, Sample now) {
    now.nodes()
        .forEach((id, node) -> {
          NodeAddress known = before.nodes().get(id);
          if (known != null && known.store() != node.store()) {
            log.warn(Kind.NODE, "node %d is back with an empty disk", id);
          } else if (!node.equals(known)) {
            log.info(
                Kind.NODE, "node %d has registered at %s and %s", id, node.client(), node.peer());
          }
        });
    now.zones().forEach((id, zone) -> zone(id, before.zones().getOrDefault(id, ""), zone));
    for (int node : Sets.difference(before.nodes().keySet(), now.nodes().keySet())) {
      log.info(Kind.NODE, "node %d was removed from the cluster", node);
    }
    for (int node : Sets.difference(now.drained(), before.drained())) {
      log.info(Kind.DRAIN, "node %d is being drained", node);
    }
    for (int node : Sets.difference(before.drained(), now.drained())) {
      if (now.nodes().containsKey(node)) {
        log.info(Kind.DRAIN, "node %d takes replicas again", node);
      }
    }
  }

  private void zone(int node, String before, String now) {
    if (!now.equals(before)) {
      log.info(
          Kind.NODE,
          "node %d %s%s",
          node,
          now.isEmpty() ? "has no zone" : "is in zone " + Printable.of(now),
          before.isEmpty() ? "" : ", and was in " + Printable.of(before));
    }
  }

  private void joins(Sample before, Sample now) {
    now.map()
        .groups()
        .forEach((gid, group) -> {
          GroupMembers known = before.map().groups().get(gid);
          if (known == null || known.incarnation() != group.incarnation()) {
            log.info(Kind.GROUP, "group %d has joined on nodes %s", gid, group.nodeIds());
          }
        });
    for (int gid : Sets.difference(now.leaving(), before.leaving())) {
      log.info(Kind.GROUP, "group %d is leaving", gid);
    }
  }

  /** A group that disappears with shards that no move has taken was given up. */
  private void removed(int gid, Sample before, Sample now) {
    Set<Integer> moved =
        now.moves().values().stream()
            .filter(move -> move.from() == gid && move.phase() != Move.Phase.ABORTED)
            .filter(move -> move.newEpoch() > before.map().shard(move.shard()).epoch())
            .map(Move::shard)
            .collect(Collectors.toSet());
    long lost =
        IntStream.range(0, before.map().shardCount())
            .filter(shard -> before.map().shard(shard).owner() == gid && !moved.contains(shard))
            .count();
    if (lost > 0) {
      log.warn(Kind.GROUP, "group %d was given up with %s", gid, Plural.of(lost, "shard"));
    } else {
      log.info(Kind.GROUP, "group %d has left", gid);
    }
  }

  private void moves(Sample before, Sample now) {
    for (Move move : now.moves().values()) {
      Move known = before.moves().get(move.id());
      if (known == null || known.phase() != move.phase()) {
        String what =
            "move "
                + move.id()
                + " of shard "
                + move.shard()
                + " from group "
                + move.from()
                + " to group "
                + move.to();
        if (move.phase() == Move.Phase.ABORTED) {
          log.warn(Kind.MOVE, "%s was aborted: %s", what, move.reason());
        } else if (move.phase() == Move.Phase.DONE) {
          log.info(
              Kind.MOVE,
              "%s is done: %d bytes, paused for %d ms",
              what,
              move.tally().bytes(),
              TimeUnit.NANOSECONDS.toMillis(move.tally().pauseNanos()));
        } else if (known == null) {
          log.info(Kind.MOVE, "%s has started", what);
        }
      }
    }
  }

  private void replacements(Sample before, Sample now) {
    for (Replacement ended : Sets.difference(now.replaced(), before.replaced())) {
      if (ended.isGivenUp()) {
        log.warn(Kind.MEMBERS, "%s was given up: %s", describe(ended), ended.reason());
      } else {
        log.info(Kind.MEMBERS, "%s is done", describe(ended));
      }
    }
    for (Replacement live : Sets.difference(now.replacing(), before.replacing())) {
      if (!live.isGivenUp()) {
        log.info(Kind.MEMBERS, "%s has started", describe(live));
      }
    }
  }

  private static String describe(Replacement change) {
    String group = GroupId.nameOf(change.gid());
    if (change.isRemoval()) {
      return "removing node " + change.from() + " from " + group;
    }
    return change.leaving() == 0
        ? "adding node " + change.to() + " to " + group
        : "replacing node " + change.from() + " by node " + change.to() + " in " + group;
  }
}
