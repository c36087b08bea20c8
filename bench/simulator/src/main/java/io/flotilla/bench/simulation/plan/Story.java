package io.flotilla.bench.simulation.plan;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.bench.simulation.judge.Judge;
import io.flotilla.bench.simulation.judge.ObservedReplica;
import io.flotilla.bench.simulation.judge.Truth;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupStatus;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Tells the steps, the failure, and what became of leaders, replicas and shards. */
final class Story implements Judge, Truth.Listener {
  private final Simulation simulation;
  private final List<String> lines = new ArrayList<>();
  private final Map<String, String> places = new TreeMap<>();
  private long startNanos;

  Story(Simulation simulation) {
    this.simulation = simulation;
  }

  /** Forgets how the cluster was set up, and tells where its groups are now. */
  void begin(Stream<GroupMembers> groups) {
    startNanos = simulation.now();
    lines.clear();
    groups.forEach(group -> tell("  " + GroupId.nameOf(group.gid()) + placeOf(group)));
  }

  void tell(String what) {
    lines.add(
        String.format(Locale.ROOT, "%8.3f s  %s", (simulation.now() - startNanos) / 1e9, what));
  }

  List<String> lines() {
    return lines;
  }

  @Override
  public void changed(ObservedReplica replica, GroupStatus before) {
    if (replica.status().isLeader() != before.isLeader()) {
      String verb = before.isLeader() ? " no longer leads " : " leads ";
      tell("  node " + replica.home.node() + verb + GroupId.nameOf(replica.group.gid()));
    }
  }

  @Override
  public void decided(ControllerState state) {
    groupsOf(state).forEach(group -> tellIfNew(GroupId.nameOf(group.gid()), placeOf(group)));
    for (int shard = 0; shard < state.map().shardCount(); shard++) {
      tellIfNew("shard " + shard, " belongs to group " + state.map().shard(shard).owner());
    }
  }

  /** The controller's group and all others. */
  static Stream<GroupMembers> groupsOf(ControllerState state) {
    return Stream.concat(state.group(0).stream(), state.map().groups().values().stream());
  }

  private static String placeOf(GroupMembers group) {
    return " is on the nodes " + group.nodeIds();
  }

  private void tellIfNew(String subject, String place) {
    if (!place.equals(places.put(subject, place))) {
      tell("  " + subject + place);
    }
  }
}
