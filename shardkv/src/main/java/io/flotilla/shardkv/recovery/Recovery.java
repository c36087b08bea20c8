package io.flotilla.shardkv.recovery;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Plural;
import io.flotilla.client.AdminClient;
import io.flotilla.internal.v1.LostGroup;
import io.flotilla.internal.v1.RecoveryPlan;
import io.flotilla.internal.v1.SavedShard;
import io.flotilla.shardkv.recovery.RecoveryException.Kind;
import io.flotilla.v1.NodeMessage;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.NodesResponse;
import io.flotilla.v1.StatusResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * One run of the recovery of groups that have lost their majority: check, save, move.
 *
 * <p>The cluster is not changed before the saved shards are durable. A shard is not served before
 * all of it has arrived, so saved rows never replace what a client wrote. A lost group stays in the
 * map, and its replicas on their disks, until its last shard is served elsewhere.
 *
 * <p>One thread, which waits through {@link RecoverySeams#waiter} only.
 */
public final class Recovery {
  private final RecoverySeams seams;
  private final RecoveryListener listener;
  private final RecoveryCalls calls;
  private final ReplicaSurvey survey;
  private ShardMap map;
  private NodesResponse nodes;

  /** Asks the controller and all nodes for their state. Changes nothing. */
  public Recovery(RecoverySeams seams, RecoveryListener listener) {
    this.seams = seams;
    this.listener = listener;
    this.calls = new RecoveryCalls(seams);
    this.map = calls.controller(admin -> admin.query(-1));
    this.nodes = calls.controller(AdminClient::nodes);
    this.survey = new ReplicaSurvey(calls, nodes);
    survey.take();
  }

  /** The state of every group, by gid. */
  public List<RecoveryAssessment> assessments() {
    return survey.assessments(map);
  }

  /** Gives up lost groups, or resumes that. Returns the gids that still have no majority. */
  public List<Integer> run(RecoveryOrder order) throws IOException {
    List<Integer> stillLost = giveUp(order, calls.controller(AdminClient::status));
    // SAFETY a-recovery-keeps-the-demotion: some shards would take writes beside the successor
    if (stillLost.isEmpty()) {
      calls.await(KeptDemotion.renew(seams.client().reservations())).ifPresent(listener::say);
    }
    return stillLost;
  }

  private List<Integer> giveUp(RecoveryOrder order, StatusResponse status) throws IOException {
    Optional<SaveDirectory> directory = order.directory();
    Optional<RecoveryPlan> earlier =
        directory.isPresent() ? SavedShards.planIn(directory.get()) : Optional.empty();
    awaitLivingNodes(watch(order, Kind.UNAVAILABLE));
    if (earlier.isPresent()) {
      Preconditions.requireSame(order, earlier.get(), status.getCluster(), map);
      return resume(order, directory.orElseThrow(), earlier.get());
    }
    List<Integer> chosen = Preconditions.choose(order, assessments());
    if (chosen.isEmpty()) {
      listener.say("every group has a majority; nothing to recover");
      return List.of();
    }

    Preconditions.requireNoSharedMove(
        chosen, lost(map), calls.controller(admin -> admin.moves(false)));
    if (directory.isEmpty()) {
      return move(order, emptyPlan(status.getCluster(), chosen), Optional.empty());
    }
    try (SavedShards savedShards = SavedShards.open(directory.get())) {
      RecoveryPlan plan;
      do {
        plan = save(order, chosen, emptyPlan(status.getCluster(), chosen).toBuilder(), savedShards);
      } while (hasGainedShards(chosen));
      Preconditions.requireSomethingLeft(order, plan, map);
      Preconditions.requireNothingMissing(order, plan);
      savedShards.seal(plan);
      directory.get().export(savedShards, plan, map);
      return move(order, plan, Optional.of(savedShards));
    }
  }

  private List<Integer> resume(RecoveryOrder order, SaveDirectory directory, RecoveryPlan plan)
      throws IOException {
    try (SavedShards savedShards = SavedShards.open(directory)) {
      listener.say("resuming with the records saved in " + directory.name());
      directory.export(savedShards, plan, map);
      return move(order, plan, Optional.of(savedShards));
    }
  }

  /**
   * A move that was ready when the nodes died still commits, perhaps after the map was read. If one
   * has brought a shard to a chosen group, the recovery goes on with the new owners.
   */
  private boolean hasGainedShards(List<Integer> chosen) {
    ShardMap now = calls.controller(admin -> admin.query(-1));
    boolean hasGained =
        IntStream.range(0, now.shardCount())
            .anyMatch(shard ->
                chosen.contains(now.shard(shard).owner())
                    && !chosen.contains(map.shard(shard).owner()));
    if (hasGained) {
      map = now;
    }
    return hasGained;
  }

  /** A node that answers the controller is slow or hidden from this machine, not lost. */
  private void awaitLivingNodes(StallWatch watch) {
    for (var hidden = hiddenNode(); hidden.isPresent(); hidden = hiddenNode()) {
      NodeMessage node = hidden.get();
      watch.stalled(
          "node "
              + node.getNode()
              + " responds to the controller, but not to this command at "
              + node.getClient());
      calls.pause(RecoveryCalls.RETRY_NANOS);
      nodes = calls.controller(AdminClient::nodes);
      survey.take();
    }
  }

  private Optional<NodeMessage> hiddenNode() {
    List<Integer> lost = lost(map);
    return nodes.getNodesList().stream()
        .filter(
            status -> status.getReachable() && !Collections.disjoint(status.getGroupsList(), lost))
        .map(NodeStatus::getNode)
        .filter(node -> !survey.isReachable(node.getNode()))
        .findFirst();
  }

  /** The plan for groups of which no replica is left. */
  private RecoveryPlan emptyPlan(String cluster, List<Integer> chosen) {
    RecoveryPlan.Builder plan =
        RecoveryPlan.newBuilder().setCluster(cluster).setId(seams.network().random().nextLong());
    for (int gid : chosen) {
      plan.addGroups(
          LostGroup.newBuilder()
              .setGid(gid)
              .setIncarnation(Objects.requireNonNull(map.groups().get(gid)).incarnation()));
    }
    for (int shard = 0; shard < map.shardCount(); shard++) {
      if (chosen.contains(map.shard(shard).owner())) {
        plan.addShards(SavedShard.newBuilder().setShard(shard));
      }
    }
    return plan.build();
  }

  /** Fills {@code savedShards} and {@code plan} with what the surviving replicas hold. */
  private RecoveryPlan save(
      RecoveryOrder order, List<Integer> chosen, RecoveryPlan.Builder plan, SavedShards savedShards)
      throws IOException {
    savedShards.begin();
    ShardSaver saver =
        new ShardSaver(
            calls,
            watch(order, Kind.UNAVAILABLE),
            savedShards,
            shard -> chosen.contains(map.shard(shard).owner()));
    for (RecoveryAssessment lost : survey.lost(map)) {
      for (int node : lost.sources()) {
        listener.say("reading group " + lost.gid() + " from node " + node);
        LostGroup read = saver.read(lost.group(), survey.address(node));
        plan.addReplicas(read);
        int at = chosen.indexOf(lost.gid());
        if (at >= 0 && ShardSaver.ADVANCED.compare(read, plan.getGroups(at)) > 0) {
          plan.setGroups(at, read);
        }
      }
    }
    plan.addAllOthers(saver.others()).addAllLogs(saver.logs());
    Preconditions.requireNoSharedCopy(chosen, lost(map), saver.best().values(), map);
    for (int i = 0; i < plan.getShardsCount(); i++) {
      SavedShard none = plan.getShards(i);
      plan.setShards(i, saver.best().getOrDefault(none.getShard(), none));
    }
    return plan.build();
  }

  private List<Integer> move(
      RecoveryOrder order, RecoveryPlan plan, Optional<SavedShards> savedShards)
      throws IOException {
    warn(
        plan,
        "no surviving replica holds these shards, so they start empty",
        shard -> shard.getGid() == 0);
    warn(
        plan,
        "the surviving replicas hold only a part of these shards",
        shard -> shard.getGid() != 0 && !shard.getComplete());
    warn(
        plan,
        "these shards were saved by a release before 0.4.0, so their last writes may have the"
            + " versions of lost writes",
        shard -> shard.getGid() != 0 && !shard.hasUncommitted());
    if (savedShards.isPresent()) {
      try (ReportFile file = savedShards.get().report(listener)) {
        new LossReport(plan, savedShards.get(), file).write();
      }
    }
    long records =
        plan.getShardsList().stream().mapToLong(shard -> shard.getCounts().getRows()).sum();
    listener.say(
        "moving "
            + Plural.of(plan.getShardsCount(), "shard")
            + " with "
            + Plural.of(records, "record")
            + " to groups that serve");
    listener.evacuating(
        plan.getGroupsList().stream().map(group -> group.getGid()).toList(),
        plan.getShardsCount(),
        records);
    ShardMap after =
        new Evacuator(calls, survey, watch(order, Kind.UNFINISHED), plan, savedShards, map).run();
    for (GroupMembers group : after.groups().values()) {
      if (!map.groups().containsKey(group.gid())) {
        listener.say("group " + group.gid() + " is new, on nodes " + group.nodeIds());
      }
    }
    plan.getGroupsList().forEach(group -> listener.givenUp(group.getGid(), after.version()));
    List<Integer> silent =
        survey.assessments(after).stream()
            .filter(RecoveryAssessment::hasMajority)
            .flatMap(each -> each.group().nodeIds().stream())
            .filter(node -> !survey.isReachable(node))
            .distinct()
            .sorted()
            .toList();
    if (!silent.isEmpty()) {
      listener.say(
          "groups that serve still have replicas on nodes "
              + silent
              + "; replace them with flotilla ctl drain NODE");
    }
    return lost(after);
  }

  private void warn(RecoveryPlan plan, String what, Predicate<SavedShard> test) {
    List<Integer> shards =
        plan.getShardsList().stream().filter(test).map(SavedShard::getShard).toList();
    if (!shards.isEmpty()) {
      listener.say(what + ": " + shards);
    }
  }

  private List<Integer> lost(ShardMap in) {
    return survey.lost(in).stream().map(RecoveryAssessment::gid).toList();
  }

  private StallWatch watch(RecoveryOrder order, Kind failure) {
    return new StallWatch(
        seams.network().loop()::nanoTime, listener, order.patienceNanos(), failure);
  }
}
