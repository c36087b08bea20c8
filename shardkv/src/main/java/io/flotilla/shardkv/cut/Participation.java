package io.flotilla.shardkv.cut;

import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.CutObstacle;
import io.flotilla.internal.v1.CutObstacle.Cause;
import io.flotilla.internal.v1.CutRoundRequest.Round;
import io.flotilla.internal.v1.CutRoundResponse;
import io.flotilla.internal.v1.CutRoundResponse.RefusedPin;
import io.flotilla.internal.v1.GroupLook;
import io.flotilla.internal.v1.PinOrder;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.ReadResult;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.rules.state.Reservation;
import io.flotilla.shardkv.service.replica.OpenGroup;
import io.flotilla.shardkv.service.replica.PausableGroup.Pause;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * This node's part in the first three rounds of one attempt. Each round widens the pause of its
 * groups, and is answered when they are ready or its time is up. The same timer ends the pause, so
 * a lost coordinator holds nobody. Owned by the loop.
 */
final class Participation {
  private final EventLoop loop;
  private final long attempt;
  private final PauseListener onPaused;
  private final TreeMap<Integer, Member> members = new TreeMap<>();
  private final TreeMap<Integer, Member> unready = new TreeMap<>();
  private final Alarm timer;
  private Round round = Round.RELEASE;
  private CutRoundResponse.Builder response = CutRoundResponse.newBuilder();
  private Optional<Consumer<CutRoundResponse.Builder>> caller = Optional.empty();
  private OptionalLong pausedAtNanos = OptionalLong.empty();
  private OptionalLong firstWaitNanos = OptionalLong.empty();
  private long limitsNanos;
  private boolean isOver;

  /** Observes the pauses of writers. */
  interface PauseListener {
    /**
     * A pause has ended.
     *
     * @param nanos its length, without the time by which a stalled process overran its limits
     * @param waitedNanos the longest time that a write has waited in it
     */
    void ended(long nanos, long waitedNanos);
  }

  private static final class Member {
    private final OpenGroup group;

    /** The end of its log when the round began. */
    private long awaitedIndex;

    private boolean hasQuorum;
    private int preparingPins;

    Member(OpenGroup group) {
      this.group = group;
    }
  }

  Participation(EventLoop loop, long attempt, List<OpenGroup> groups, PauseListener onPaused) {
    this.loop = loop;
    this.attempt = attempt;
    this.onPaused = onPaused;
    this.timer = new Alarm(loop, this::expire);
    groups.forEach(group -> members.put(group.raft().id().gid(), new Member(group)));
  }

  boolean isOf(long other) {
    return attempt == other;
  }

  /** Whether {@code next} may follow. No round is repeated, or its pause would have no limit. */
  boolean expects(Round next) {
    return !isOver && next.getNumber() == round.getNumber() + 1;
  }

  boolean pausesWriters() {
    return pausedAtNanos.isPresent();
  }

  /** Postpones freezes, and makes sure that each group has a quorum before any writer waits. */
  void announce(
      long limitNanos, List<PinOrder> orders, CutPins pins, Consumer<CutRoundResponse.Builder> to) {
    begin(Round.ANNOUNCE, Pause.FREEZES, limitNanos, to);
    long begunNanos = loop.nanoTime();
    for (Member member : members.values()) {
      member.preparingPins = orders.size();
      for (PinOrder order : orders) {
        pins.prepare(member.group, order, refusal -> prepared(member, order, refusal));
      }
      member.group.raft().readIndex(result -> heardQuorum(member, result, begunNanos));
    }
    reviewAll();
  }

  /** Begins the drain or the hold in the groups of {@code gids}, and lets the others go. */
  void pause(
      Round next,
      Collection<Integer> gids,
      long limitNanos,
      Consumer<CutRoundResponse.Builder> to) {
    for (int gid : List.copyOf(members.keySet())) {
      if (!gids.contains(gid)) {
        Objects.requireNonNull(members.remove(gid)).group.raft().resume();
      }
    }
    limitsNanos += limitNanos;
    pausedAtNanos = OptionalLong.of(pausedAtNanos.orElse(loop.nanoTime()));
    begin(next, next == Round.DRAIN ? Pause.DECIDES : Pause.ALL, limitNanos, to);
    reviewAll();
  }

  /** A group has applied entries or changed its role. */
  void changed(int gid) {
    if (unready.containsKey(gid)) {
      loop.execute(() -> review(gid));
    }
  }

  /** Ends the pause, and takes no further round. */
  void end() {
    isOver = true;
    expire();
  }

  private void begin(
      Round next, Pause pause, long limitNanos, Consumer<CutRoundResponse.Builder> to) {
    answer();
    round = next;
    response = CutRoundResponse.newBuilder();
    caller = Optional.of(to);
    timer.ringIn(limitNanos);
    for (Member member : members.values()) {
      member.group.raft().pause(pause, this::writeWaits);
      member.awaitedIndex = member.group.raft().status().last().index();
    }
    unready.putAll(members);
  }

  private void writeWaits() {
    if (firstWaitNanos.isEmpty()) {
      firstWaitNanos = OptionalLong.of(loop.nanoTime());
    }
  }

  private void prepared(Member member, PinOrder order, Optional<String> refusal) {
    member.preparingPins--;
    refusal.ifPresent(reason ->
        response.addRefusedPins(RefusedPin.newBuilder().setId(order.getId()).setReason(reason)));
    changed(member.group.raft().id().gid());
  }

  private void heardQuorum(Member member, ReadResult result, long askedNanos) {
    if (result instanceof ReadResult.Ready) {
      member.hasQuorum = true;
      response.setTripNanos(loop.nanoTime() - askedNanos);
    }
    changed(member.group.raft().id().gid());
  }

  private void reviewAll() {
    List.copyOf(unready.keySet()).forEach(this::review);
    if (unready.isEmpty()) {
      answer();
    }
  }

  private void review(int gid) {
    Member member = unready.get(gid);
    if (member == null) {
      return;
    }
    Optional<Cause> cause = obstacle(member);
    // A hold also stops the mirror, so it cannot finish its interval.
    boolean isFinal = round == Round.HOLD && cause.equals(Optional.of(Cause.MIXED));
    if (cause.isEmpty() || isFinal || !member.group.isLedHere()) {
      unready.remove(gid);
      report(gid, member, cause);
      if (unready.isEmpty()) {
        answer();
      }
    }
  }

  private Optional<Cause> obstacle(Member member) {
    GroupStatus status = member.group.raft().status();
    KvMachine machine = member.group.machine();
    long awaited = round == Round.HOLD ? status.last().index() : member.awaitedIndex;
    if (!status.isLeader()) {
      return Optional.of(Cause.NO_LEADER);
    } else if (!member.hasQuorum) {
      return Optional.of(Cause.NO_QUORUM);
    } else if (member.preparingPins > 0 || machine.applied().index() < awaited) {
      return Optional.of(Cause.SLOW);
    } else if (round == Round.DRAIN && !machine.transactions().decisions().isEmpty()) {
      return Optional.of(Cause.DECIDING);
    }
    // SAFETY a-standby-cuts-between-intervals: its keys may hold half a transaction of the primary
    if (isBetweenMoments(member.group)) {
      return Optional.of(Cause.MIXED);
    }
    // A hold keeps a move from ending, so waiting for it there would be in vain.
    return round != Round.HOLD && parksCalls(machine)
        ? Optional.of(Cause.MOVING)
        : Optional.empty();
  }

  /** A damaged replica cannot tell. It then stops, and the next attempt asks another. */
  private static boolean isBetweenMoments(OpenGroup group) {
    return group.machine().shard(0).phase().serves()
        && group.firstReservation().map(Reservation::isBetweenMoments).orElse(true);
  }

  /** 0 unless the group serves shard 0 of a standby. */
  private static long momentOfStandby(OpenGroup group) {
    return group
        .firstReservation()
        .filter(first -> first.use() == Reservation.Use.STANDBY)
        .map(Reservation::momentMillis)
        .orElse(0L);
  }

  private static boolean parksCalls(KvMachine machine) {
    return IntStream.range(0, machine.shardBound())
        .anyMatch(shard -> machine.shard(shard).phase().parks());
  }

  private void report(int gid, Member member, Optional<Cause> cause) {
    if (cause.isPresent()) {
      response.addObstacles(CutObstacle.newBuilder().setGid(gid).setCause(cause.get()));
    } else if (round == Round.HOLD) {
      response.addGroups(
          lookAt(member.group).toBuilder().setMomentMs(momentOfStandby(member.group)));
    } else {
      GroupLook.Builder look = response.addGroupsBuilder().setGid(gid);
      if (round == Round.ANNOUNCE) {
        IntStream.of(member.group.machine().servedShards()).forEach(look::addShards);
      }
    }
  }

  private static GroupLook lookAt(OpenGroup group) {
    KvMachine machine = group.machine();
    group.raft().lookedAt(machine.applied().index());
    return DoubleCollect.at(
        machine.group(),
        group.raft().status().term(),
        machine.applied().index(),
        machine.shardBound(),
        machine::shard,
        machine.transactions());
  }

  private void answer() {
    unready.forEach((gid, member) -> report(gid, member, obstacle(member)));
    unready.clear();
    caller.ifPresent(to -> to.accept(response));
    caller = Optional.empty();
  }

  private void expire() {
    timer.cancel();
    long now = loop.nanoTime();
    long waitedNanos = now - firstWaitNanos.orElse(now);
    pausedAtNanos.ifPresent(
        since -> onPaused.ended(Math.min(now - since, limitsNanos), waitedNanos));
    pausedAtNanos = OptionalLong.empty();
    firstWaitNanos = OptionalLong.empty();
    answer();
    members.values().forEach(member -> member.group.raft().resume());
    if (isOver) {
      members.clear();
    }
  }
}
