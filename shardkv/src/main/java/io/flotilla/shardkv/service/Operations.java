package io.flotilla.shardkv.service;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.ProposeResult;
import io.flotilla.raft.ReadResult;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.group.KvResult;
import io.flotilla.shardkv.group.Phase;
import io.flotilla.shardkv.group.ShardState;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Admits client calls to this node's groups, proposes or reads them, and parks them while their
 * shard moves. Owned by the loop.
 *
 * <p>Admission only saves work. Safety rests on checking ownership again when a command is applied,
 * and in the same step in which a read is evaluated.
 */
public final class Operations {
  private final EventLoop loop;
  private final ParkedCalls parkedCalls;
  private final WriteBrake brake;
  private final Traffic traffic;
  private final Scans scans;
  private final TreeMap<Integer, OpenGroup> groups = new TreeMap<>();
  private Optional<ShardMap> map = Optional.empty();

  public Operations(EventLoop loop) {
    this.loop = loop;
    this.parkedCalls = new ParkedCalls(loop);
    this.brake = new WriteBrake(loop);
    this.traffic = new Traffic(loop);
    this.scans = new Scans(loop, traffic);
  }

  /** A replica was opened here. */
  public void opened(OpenGroup group) {
    int gid = group.raft().id().gid();
    groups.put(gid, group);
    group.machine().listen((shard, before, after) -> loop.execute(() -> release(gid, shard)));
  }

  /** A replica was removed from here. */
  public void closed(int gid) {
    groups.remove(gid);
    parkedCalls.takeAll(gid).forEach(waiting -> waiting.complete(Refusals.notLeader(0)));
  }

  /** Refuses a group's parked calls if its replica has lost the leadership. */
  public void roleChanged(int gid) {
    OpenGroup group = groups.get(gid);
    if (group != null && !group.isLedHere()) {
      Outcome refusal = Refusals.notLeader(group.raft().status().leader());
      parkedCalls.takeAll(gid).forEach(waiting -> waiting.complete(refusal));
    }
  }

  /** Adopts a newer map, and redirects parked calls whose shard has a new owner. */
  public void mapChanged(ShardMap newer) {
    map = Optional.of(newer);
    traffic.cover(newer.shardCount());
    parkedCalls.places().forEach(place -> release(place.gid(), place.shard()));
  }

  /** The newest map this node has seen. */
  public Optional<ShardMap> map() {
    return map;
  }

  /** The replica of {@code gid} here, if there is one. */
  public Optional<OpenGroup> group(int gid) {
    return Optional.ofNullable(groups.get(gid));
  }

  /** The local replica of this incarnation of the group, if there is one. */
  public Optional<OpenGroup> group(GroupId id) {
    return group(id.gid()).filter(open -> open.raft().id().equals(id));
  }

  /** All replicas here, by gid. */
  public Iterable<OpenGroup> groups() {
    return groups.values();
  }

  /** Calls waiting for a move, for metrics. */
  public int parkedCalls() {
    return parkedCalls.calls();
  }

  /** The recent client load. */
  public Traffic traffic() {
    return traffic;
  }

  /** Executes one call. */
  public void execute(Operation request, long deadlineNanos, Caller caller) {
    PendingOperation operation = new PendingOperation(request, deadlineNanos, caller);
    if (map.isEmpty()) {
      operation.complete(Refusals.unavailable("this node has no map yet"));
      return;
    }
    Optional<String> problem = Intake.problemOf(request, map.get().shardCount());
    if (problem.isPresent()) {
      operation.complete(Refusals.invalid(problem.get()));
    } else if (request.getGroup() < 1) {
      operation.complete(
          Refusals.invalid("there is no group " + Integer.toUnsignedString(request.getGroup())));
    } else {
      if (!request.hasScan()) { // A scan loads all shards of a group equally.
        traffic.count(request.getShard());
      }
      admit(operation);
    }
  }

  /**
   * Serves a linearizable get on any replica. The answer is empty if the get must go to the leader.
   */
  void readHere(OpenGroup group, Operation get, Consumer<Optional<Outcome>> answer) {
    group
        .raft()
        .readAnywhere(
            result -> {
              // SAFETY follower-reads-own: ownership as of the index that the leader has named
              boolean isServed =
                  result instanceof ReadResult.Ready
                      && group.machine().shard(get.getShard()).phase().serves();
              if (isServed) {
                traffic.count(get.getShard());
                Lookup.get(group, get, found -> answer.accept(Optional.of(found)));
              } else {
                answer.accept(Optional.empty());
              }
            });
  }

  private void admit(PendingOperation operation) {
    admit(operation, true);
  }

  private void admit(PendingOperation operation, boolean mayWait) {
    OpenGroup group = groups.get(operation.request().getGroup());
    if (group == null) {
      operation.complete(Refusals.notLeader(0));
    } else if (Intake.isStale(operation.request())) {
      getStale(group, operation);
    } else if (!group.isLedHere()) {
      operation.complete(Refusals.notLeader(group.raft().status().leader()));
    } else if (operation.deadlineNanos() <= loop.nanoTime()) {
      operation.complete(
          operation.request().getRemainingNanos() > 0
              ? Refusals.outOfTime()
              : Refusals.unavailable("deadline exceeded: remaining_nanos must be above 0"));
    } else if (isServedOrHandled(group, operation)) {
      if (Intake.isRead(operation.request())) {
        read(group, operation);
      } else if (!mayWait || !isDelayed(group, operation)) {
        propose(group, operation);
      }
    }
  }

  /** Whether the write was delayed, or refused because too many are delayed. */
  private boolean isDelayed(OpenGroup group, PendingOperation operation) {
    ShardState state = group.machine().shard(operation.request().getShard());
    long delay = WriteBrake.delayNanos(state, group.machine().sizes());
    if (delay == 0) {
      return false;
    }
    if (!brake.delay(delay, () -> admit(operation, false))) {
      operation.complete(Refusals.busy());
    }
    return true;
  }

  /** Whether the shard is served here; if not, the call was parked or refused. */
  private boolean isServedOrHandled(OpenGroup group, PendingOperation operation) {
    if (operation.request().hasScan()) {
      return true;
    }
    int gid = group.raft().id().gid();
    int shard = operation.request().getShard();
    ShardState state = group.machine().shard(shard);
    if (state.phase().serves()) {
      return true;
    }
    if (!state.phase().parks()) {
      operation.complete(Refusals.wrongOwner(state.forward()));
    } else if (isGone(group, shard)) {
      ShardEntry entry = map.orElseThrow().shard(shard);
      operation.complete(Refusals.wrongOwner(new ShardState.Forward(entry.owner(), entry.epoch())));
    } else if (!parkedCalls.park(gid, shard, operation)) {
      operation.complete(Refusals.busy());
    }
    return false;
  }

  /**
   * Whether the map proves that a shard frozen here has another owner: an entry at or above the
   * epoch its move leads to. With this group as owner the move was aborted, and END will come.
   */
  private boolean isGone(OpenGroup group, int shard) {
    ShardState state = group.machine().shard(shard);
    if (map.isEmpty() || state.phase() != Phase.FROZEN) {
      return false; // A restarted node may replay a freeze before it has a map.
    }
    ShardEntry entry = map.get().shard(shard);
    return entry.owner() != group.raft().id().gid() && entry.epoch() >= state.transit().epoch();
  }

  private void propose(OpenGroup group, PendingOperation operation) {
    group
        .raft()
        .propose(
            KvCommandCodec.encode(Intake.command(operation.request())),
            result -> proposed(operation, result));
  }

  private void proposed(PendingOperation operation, ProposeResult<KvResult> result) {
    if (result instanceof ProposeResult.Applied<KvResult> applied) {
      applied(operation, applied.result());
    } else if (result instanceof ProposeResult.NotLeader<KvResult> refused) {
      operation.complete(Refusals.notLeader(refused.leader()));
    } else if (result instanceof ProposeResult.Busy<KvResult>) {
      operation.complete(Refusals.busy());
    } else {
      operation.complete(Refusals.unknown());
    }
  }

  private void applied(PendingOperation operation, KvResult result) {
    if (result instanceof KvResult.Answered answered) {
      operation.complete(Answers.of(operation.request(), answered.answer()));
    } else if (result instanceof KvResult.WrongOwner wrong) {
      operation.complete(Refusals.wrongOwner(wrong.forward()));
    } else if (result instanceof KvResult.Refused refused) {
      operation.complete(Refusals.refused(refused.reason()));
    } else {
      // It was applied after the freeze and had no effect, so it waits like later calls.
      admit(operation);
    }
  }

  /** Reads from any replica whose applied state serves the shard. */
  private static void getStale(OpenGroup group, PendingOperation operation) {
    ShardState state = group.machine().shard(operation.request().getShard());
    if (!group.machine().isOpen()) {
      operation.complete(Refusals.notLeader(0));
    } else if (state.phase().serves()) {
      Lookup.get(group, operation.request(), operation::complete);
    } else {
      operation.complete(Refusals.wrongOwner(state.forward()));
    }
  }

  /**
   * Scans never use the lease. They may be long, and the read-index path bounds the work per turn.
   */
  private void read(OpenGroup group, PendingOperation operation) {
    if (operation.request().hasGet() && group.raft().holdsLease()) {
      get(group, operation, true);
    } else {
      readInRound(group, operation);
    }
  }

  private void readInRound(OpenGroup group, PendingOperation operation) {
    group.raft().readIndex(result -> readAllowed(group, operation, result));
  }

  private void readAllowed(OpenGroup group, PendingOperation operation, ReadResult result) {
    if (result instanceof ReadResult.NotLeader refused) {
      operation.complete(Refusals.notLeader(refused.leader()));
    } else if (result instanceof ReadResult.Busy) {
      operation.complete(Refusals.busy());
    } else if (operation.isOver(loop.nanoTime())) {
      operation.complete(Refusals.outOfTime());
    } else if (operation.request().hasScan()) {
      scans.read(group, operation, found -> wasRead(group, operation, false, found));
    } else if (isServedOrHandled(group, operation)) {
      get(group, operation, false);
    }
  }

  /**
   * @param isByLease whether the leader's lease allowed this read
   */
  private void get(OpenGroup group, PendingOperation operation, boolean isByLease) {
    Lookup.get(group, operation.request(), found -> wasRead(group, operation, isByLease, found));
  }

  /** Rechecks the lease, leadership and ownership, which may have changed during the read. */
  private void wasRead(
      OpenGroup group, PendingOperation operation, boolean isByLease, Outcome found) {
    // SAFETY lease-is-looked-at-last: the process may have paused since the first check
    if (isByLease && !group.raft().holdsLease()) {
      readInRound(group, operation);
      return;
    }
    if (!group.isLedHere()) {
      operation.complete(Refusals.notLeader(group.raft().status().leader()));
      // SAFETY row-of-an-owned-shard: the shard may have left while the row was read from files
    } else if (isServedOrHandled(group, operation)) {
      operation.complete(found);
    }
  }

  /** Readmits the shard's parked calls, if it is now served or has moved away. */
  private void release(int gid, int shard) {
    OpenGroup group = groups.get(gid);
    boolean stillParks =
        group != null && group.machine().shard(shard).phase().parks() && !isGone(group, shard);
    if (!stillParks) {
      parkedCalls.take(gid, shard).forEach(this::admit);
    }
  }
}
