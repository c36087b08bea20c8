package io.flotilla.shardkv.recovery;

import io.flotilla.base.call.InternalApi;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.map.ShardMaps;
import io.flotilla.internal.v1.EvacuateRequest;
import io.flotilla.internal.v1.EvacuateResponse;
import io.flotilla.internal.v1.LostGroup;
import io.flotilla.internal.v1.MoveStamp;
import io.flotilla.internal.v1.PieceResponse;
import io.flotilla.internal.v1.RecoveryPlan;
import io.flotilla.internal.v1.SavedShard;
import io.flotilla.shardkv.recovery.RecoveryException.Kind;
import io.flotilla.shardkv.recovery.ShardCopy.State;
import io.flotilla.v1.ShardMapMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Moves the saved shards to groups that serve. Each round checks that the groups are still lost,
 * has the controller take the steps that are due, and sends pieces. Any round can be the first.
 */
final class Evacuator {
  /** Pieces of each shard in one round. */
  private static final int PIECES_MAX = 8;

  private static final long PAUSE_NANOS_MIN = 10_000_000L;

  private final RecoveryCalls calls;
  private final ReplicaSurvey survey;
  private final StallWatch watch;
  private final RecoveryPlan plan;
  private final Optional<SavedShards> savedShards;
  private final TreeMap<Integer, SavedShard> saved = new TreeMap<>();

  /** By the id of their move. */
  private final TreeMap<Long, ShardCopy> copies = new TreeMap<>();

  /**
   * The high-water mark of bytes sent per shard, so that repeating a failed move is not progress.
   */
  private final TreeMap<Integer, Long> sentBytes = new TreeMap<>();

  private final List<Integer> servingAtFirst;
  private ShardMap map;
  private String waiting = "";

  /** Failed calls to the controller. Each failure selects the next node. */
  private int failures;

  private record Progress(long shards, long bytes) {}

  Evacuator(
      RecoveryCalls calls,
      ReplicaSurvey survey,
      StallWatch watch,
      RecoveryPlan plan,
      Optional<SavedShards> savedShards,
      ShardMap map) {
    this.calls = calls;
    this.survey = survey;
    this.watch = watch;
    this.plan = plan;
    this.savedShards = savedShards;
    this.map = map;
    this.servingAtFirst = survey.serving(map);
    plan.getShardsList().forEach(shard -> saved.put(shard.getShard(), shard));
  }

  /** Returns the first map without the lost groups. */
  ShardMap run() throws IOException {
    long pauseNanos = PAUSE_NANOS_MIN;
    while (true) {
      Progress before = progress();
      requireStillLost();
      if (step()) {
        if (remaining().isEmpty()) {
          return map;
        }
        sendPieces();
      }
      Progress now = progress();
      if (now.equals(before)) {
        watch.stalled(waiting);
        calls.pause(pauseNanos);
        pauseNanos = Math.min(2 * pauseNanos, RecoveryCalls.RETRY_NANOS);
      } else {
        watch.progressed(
            "moving: "
                + now.shards()
                + " of "
                + saved.size()
                + " shards, "
                + (now.bytes() >> 10)
                + " KiB sent");
        pauseNanos = PAUSE_NANOS_MIN;
      }
    }
  }

  private void requireStillLost() {
    survey.refresh(map);
    for (LostGroup lost : plan.getGroupsList()) {
      Optional<RecoveryAssessment> now = Preconditions.find(lost, map).map(survey::of);
      if (now.isPresent()) {
        Preconditions.requireUnchanged(lost, now.get());
        Preconditions.requireDamagedRead(plan, now.get());
      }
    }
  }

  /** Asks the controller for its next steps; false if it does not answer. */
  private boolean step() throws IOException {
    List<NodeAddress> nodes = survey.reachable();
    if (nodes.isEmpty()) {
      waiting = "no data node responds";
      return false;
    }
    try {
      follow(
          calls.ask(
              nodes.get(failures % nodes.size()),
              InternalApi.Recovery.EVACUATE,
              request(),
              RecoveryCalls.CALL_NANOS));
      return true;
    } catch (RecoveryCalls.Unanswered failure) {
      failures++;
      waiting = RecoveryCalls.controllerSilent(failure.reason());
      return false;
    }
  }

  private EvacuateRequest request() {
    List<Integer> serving = survey.serving(map);
    EvacuateRequest.Builder request =
        EvacuateRequest.newBuilder().addAllGroups(plan.getGroupsList()).addAllServing(serving);
    // A node that restarts meanwhile is no reason for a new group.
    if (servingAtFirst.stream()
        .filter(gid -> map.groups().containsKey(gid))
        .allMatch(serving::contains)) {
      survey.reachable().forEach(node -> request.addSpare(node.node()));
    }
    copiesIn(State.FOREIGN).forEach(copy -> request.addRestart(copy.stamp().getMove()));
    return request.build();
  }

  private void follow(EvacuateResponse response) throws IOException {
    map = ShardMaps.decode(ShardMapMessage.parseFrom(response.getMap()));
    waiting = response.getWaiting();
    copies.values().removeIf(copy -> !response.getCopiesList().contains(copy.stamp()));
    for (MoveStamp stamp : response.getCopiesList()) {
      SavedShard shard = saved.get(stamp.getShard());
      if (shard == null) {
        throw new RecoveryException(
            Kind.UNFINISHED,
            "shard %d came to a lost group after the records were saved; run the command with a new directory",
            stamp.getShard());
      }
      copies.putIfAbsent(stamp.getMove(), new ShardCopy(stamp, shard, plan.getId()));
    }
  }

  private void sendPieces() throws IOException {
    List<ShardCopy> due = copiesIn(State.SENDING, State.WAITING);
    for (int piece = 0; piece < PIECES_MAX && !due.isEmpty(); piece++) {
      List<CompletableFuture<Optional<PieceResponse>>> answers = new ArrayList<>();
      for (ShardCopy copy : due) {
        answers.add(calls.send(targetOf(copy), copy.next(savedShards)));
      }
      for (int i = 0; i < due.size(); i++) {
        ShardCopy copy = due.get(i);
        copy.hear(calls.await(answers.get(i)));
        sentBytes.merge(copy.stamp().getShard(), copy.sentBytes(), Math::max);
      }
      due = copiesIn(State.SENDING);
    }
  }

  /** The target group without its unreachable members, if any remain: each would cost a timeout. */
  private GroupMembers targetOf(ShardCopy copy) {
    GroupMembers group = Objects.requireNonNull(map.groups().get(copy.stamp().getGid()));
    List<NodeAddress> reachable =
        group.nodes().stream().filter(node -> survey.isReachable(node.node())).toList();
    return reachable.isEmpty()
        ? group
        : new GroupMembers(group.gid(), group.incarnation(), reachable);
  }

  private List<ShardCopy> copiesIn(State... states) {
    return copies.values().stream().filter(copy -> List.of(states).contains(copy.state())).toList();
  }

  /** The gids of the lost groups that are still in the map. */
  private SortedSet<Integer> remaining() {
    TreeSet<Integer> gids = new TreeSet<>();
    plan.getGroupsList()
        .forEach(lost -> Preconditions.find(lost, map).ifPresent(group -> gids.add(group.gid())));
    return gids;
  }

  private Progress progress() {
    SortedSet<Integer> remaining = remaining();
    return new Progress(
        saved.keySet().stream()
            .filter(shard -> !remaining.contains(map.shard(shard).owner()))
            .count(),
        sentBytes.values().stream().mapToLong(Long::longValue).sum());
  }
}
