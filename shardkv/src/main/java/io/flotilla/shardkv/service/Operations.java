package io.flotilla.shardkv.service;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.Meter;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.raft.GroupId;
import io.flotilla.shardkv.expiry.GroupTime;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.Outage;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.shardkv.service.call.Admission;
import io.flotilla.shardkv.service.call.Caller;
import io.flotilla.shardkv.service.call.OperationStats;
import io.flotilla.shardkv.service.call.PendingOperation;
import io.flotilla.shardkv.service.call.Traffic;
import io.flotilla.shardkv.service.gate.ExpiryGate;
import io.flotilla.shardkv.service.gate.LevelGate;
import io.flotilla.shardkv.service.gate.ShardGate;
import io.flotilla.shardkv.service.gate.Shortages;
import io.flotilla.shardkv.service.gate.SpaceGate;
import io.flotilla.shardkv.service.gate.WriteThrottle;
import io.flotilla.shardkv.service.lock.LockQueues;
import io.flotilla.shardkv.service.lock.LockedReads;
import io.flotilla.shardkv.service.message.Intake;
import io.flotilla.shardkv.service.message.Refusals;
import io.flotilla.shardkv.service.queue.WaitQueue;
import io.flotilla.shardkv.service.queue.WaitingRoom;
import io.flotilla.shardkv.service.queue.WaitingRoom.Reason;
import io.flotilla.shardkv.service.replica.OpenGroup;
import io.flotilla.shardkv.top.HotKeys;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Holds this node's open groups and admits client calls to them. A valid call that passes the gates
 * goes to {@link Reads}, {@link FollowerReads} or {@link Writes}. Owned by the loop.
 *
 * <p>Admission only saves work. Safety rests on checking ownership again when a command is applied,
 * and in the same step in which a read is evaluated.
 */
public final class Operations {
  private final EventLoop loop;
  private final IntSupplier level;
  private final WaitingRoom room;
  private final WaitQueue parked;
  private final ShardGate shards;
  private final WriteThrottle throttle;
  private final SpaceGate space;
  private final Shortages shortages;
  private final LongSupplier distance;
  private final Traffic traffic;
  private final OperationStats stats;
  private final ExpiryGate expiry;
  private final Reads reads;
  private final FollowerReads followerReads;
  private final Writes writes;
  private final LockQueues locks;
  private final LockedReads lockedReads;
  private final TreeMap<Integer, OpenGroup> groups = new TreeMap<>();
  private final Admission admission = this::admit;
  private Optional<ShardMap> map = Optional.empty();
  private Runnable beforeWrite = () -> {};

  public Operations(
      EventLoop loop,
      Meter meter,
      IntSupplier level,
      GroupTime time,
      Shortages shortages,
      LongSupplier distance) {
    this.distance = distance;
    this.level = level;
    this.shortages = shortages;
    this.loop = loop;
    this.room = new WaitingRoom(loop);
    this.parked = room.queue(Reason.MOVE);
    this.shards = new ShardGate(parked, this::map, this::isLedHere, admission);
    this.throttle = new WriteThrottle(loop, room, shortages.pressure(), meter, admission);
    this.space = new SpaceGate(shortages, admission, meter);
    this.traffic = new Traffic(loop);
    this.stats = new OperationStats(loop::nanoTime, meter, new HotKeys(loop));
    this.expiry =
        new ExpiryGate(loop, time, level, meter, room.queue(Reason.EXPIRY), traffic, admission);
    this.locks = new LockQueues(loop, room.queue(Reason.LOCK), meter, admission, expiry, distance);
    this.lockedReads = new LockedReads(room.queue(Reason.LOCKED_READ), meter);
    Scans scans = new Scans(loop, room, traffic, level);
    this.reads = new Reads(loop, shards, expiry, scans, lockedReads, level);
    this.followerReads = new FollowerReads(loop, scans, time, meter);
    this.writes = new Writes(loop, expiry, admission, locks, space, traffic, meter, level);
  }

  /** A replica was opened here. */
  public void opened(OpenGroup group) {
    groups.put(group.raft().id().gid(), group);
    group
        .machine()
        .listeners()
        .onTransactions(
            shard -> {
              locks.changed(group, shard);
              lockedReads.changed(shard);
            });
    expiry.opened(group);
    followerReads.forget(group.raft().id().gid());
    group.machine().listeners().onShard((shard, before, after) -> parked.changed(shard));
  }

  /** Sets the only listener that runs before a new write is admitted. */
  public void beforeWrite(Runnable listener) {
    beforeWrite = listener;
  }

  /** A replica was removed from here. */
  public void closed(int gid) {
    groups.remove(gid);
    expiry.closed(gid);
    followerReads.forget(gid);
    parked.review();
  }

  /** Refuses a group's parked calls if its replica has lost the leadership. */
  public void roleChanged(int gid) {
    expiry.roleChanged(gid);
    parked.review();
  }

  /** Has a group's leader set back the time of shards that are far ahead of its voters' clocks. */
  public void checkShardTimes(int gid) {
    expiry.checkShardTimes(gid);
  }

  /** The outages that a frozen shard takes to its next group. */
  public List<Outage> outagesOfLeaving(OpenGroup group, int shard) {
    return expiry.clock(group).outagesOfLeaving(shard);
  }

  /** Adopts a newer map, and redirects parked calls whose shard has a new owner. */
  public void mapChanged(ShardMap newer) {
    map = Optional.of(newer);
    traffic.cover(newer.shardCount());
    parked.review();
  }

  /** The feature level that proposals may use. */
  public int level() {
    return level.getAsInt();
  }

  /** The round trip to the farthest peer without load, up to 300 ms. */
  public long distanceNanos() {
    return distance.getAsLong();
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

  /** Names the disk that keeps a group that is led here from taking more data, if there is one. */
  public Optional<String> shortage(GroupId id) {
    return group(id).filter(OpenGroup::isLedHere).flatMap(group -> shortages.of(group.raft()));
  }

  /** All replicas here, by gid. */
  public Iterable<OpenGroup> groups() {
    return groups.values();
  }

  /** The calls that wait. */
  public WaitingRoom room() {
    return room;
  }

  /** The writes that wait for locks. */
  public LockQueues locks() {
    return locks;
  }

  /** The reads that wait for locks. */
  public LockedReads lockedReads() {
    return lockedReads;
  }

  /** The recent client load. */
  public Traffic traffic() {
    return traffic;
  }

  /** The measurements of the calls. */
  public OperationStats stats() {
    return stats;
  }

  /** Executes one call. */
  public void execute(Operation request, long deadlineNanos, Caller caller) {
    execute(new PendingOperation(request, loop.nanoTime(), deadlineNanos, caller, stats));
  }

  /** Executes one call that has already been timed. */
  public void execute(PendingOperation operation) {
    Operation request = operation.request();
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
      if (request.hasDeleteRange()) {
        traffic.countStep(request.getShard());
      } else if (!request.hasScan()) { // A scan loads all shards of a group equally.
        traffic.count(request.getShard());
      }
      if (!Intake.isRead(request)) {
        beforeWrite.run();
      }
      admit(operation, true);
    }
  }

  /** Serves a linearizable get on any replica. The answer is empty if only the leader can. */
  public void getOnFollower(OpenGroup group, Operation get, Consumer<Optional<Outcome>> answer) {
    followerReads.get(
        group,
        get,
        found -> {
          found.ifPresent(any -> traffic.count(get.getShard()));
          answer.accept(found);
        });
  }

  private void admit(PendingOperation operation, boolean mayDelay) {
    OpenGroup group = groups.get(operation.request().getGroup());
    if (group == null) {
      operation.complete(Refusals.notLeader(0));
    } else if (Intake.isStale(operation.request())) {
      operation.admitted(operation.arrivedNanos());
      reads.getStale(group, operation);
    } else if (group.isLedHere()) {
      admitOnLeader(group, operation, mayDelay);
    } else if (FollowerReads.covers(operation.request())) {
      followerReads.serve(group, operation);
    } else {
      operation.complete(Refusals.notLeader(group.raft().status().leader()));
    }
  }

  /**
   * Lists the gates in their order. A gate that does not let the call pass has refused it, or holds
   * it in the {@link WaitingRoom} and admits it again from the start. After these gates, a proposal
   * may still wait in its {@code PausableGroup}, and a read in {@link LockedReads}.
   */
  private void admitOnLeader(OpenGroup group, PendingOperation operation, boolean mayDelay) {
    long now = loop.nanoTime();
    if (operation.deadlineNanos() <= now) {
      operation.complete(
          operation.request().getRemainingNanos() > 0
              ? Refusals.outOfTime()
              : Refusals.unavailable("deadline exceeded: remaining_nanos must be above 0"));
      // SAFETY new-calls-wait-for-level: an older replica would stop at the command
    } else if (LevelGate.levelOf(operation.request()) > level()) {
      operation.complete(Refusals.unsupported(LevelGate.levelOf(operation.request()), level()));
    } else if (Intake.isRead(operation.request())) {
      if (shards.pass(group, operation)
          && (!isForPriority(operation.request()) || passPriority(group, operation))) {
        operation.admitted(now);
        reads.readOnLeader(group, operation);
      }
    } else if (shards.pass(group, operation)
        && (!mayDelay
            || (group.log().pass(operation, admission) && throttle.pass(group, operation)))
        && space.pass(group, operation)
        && group.raft().passDrain(operation, admission)) {
      Optional<TimeBounds> time = expiry.timeOfWrite(group, operation);
      if (time.isPresent()) {
        KvCommand command = writes.command(group, operation, time.get());
        if (locks.pass(group, operation, command.bare())) {
          writes.propose(group, operation, command);
        }
      }
    }
  }

  /** A priority proposes a command of transactions, so it needs their level. */
  private boolean isForPriority(Operation request) {
    return request.getPriority() != 0 && request.hasGet() && level() >= FeatureLevel.THIRD;
  }

  /** The list needs its level, because an older node forwards it without checking its rights. */
  private boolean passPriority(OpenGroup group, PendingOperation operation) {
    boolean isList =
        operation.request().getPriorityKeysCount() > 0 && level() >= FeatureLevel.SIXTH;
    return locks.passGet(group, operation, isList);
  }

  private boolean isLedHere(OpenGroup group) {
    return group.equals(groups.get(group.raft().id().gid())) && group.isLedHere();
  }
}
