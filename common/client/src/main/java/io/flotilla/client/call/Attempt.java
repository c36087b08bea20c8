package io.flotilla.client.call;

import io.flotilla.client.routing.ShardRouter.Route;
import io.flotilla.v1.Operation;
import java.util.Optional;

/**
 * One try of a call on one node. When it falls due, the client decides whether to keep waiting for
 * it. A late response still counts while the call is pending. Owned by the loop.
 */
final class Attempt extends DueHeap.Entry {
  /** The progress of an attempt. */
  enum State {
    /** Waiting for its stream; nothing was sent. */
    QUEUED,
    /** Withdrawn while queued; it will never be sent. */
    WITHDRAWN,
    /** Given to the stream; only its answer can tell whether it was executed. */
    SENT
  }

  /** A node repeats its notice of a wait twice in this time. */
  private static final long NOTICE_NANOS = 1_000_000_000L;

  final long id;
  final PendingCall call;
  final Route route;
  final NodeStream stream;

  /** Whether its node was chosen for being in the client's zone. */
  final boolean isNear;

  /** Present if witnesses were asked for it. */
  Optional<WitnessedReads.Inquiry> inquiry = Optional.empty();

  private final Lane lane;
  private State state = State.QUEUED;
  private boolean isGivenUp;
  private long sentNanos;
  private long heldUntilNanos;

  Attempt(
      long id, PendingCall call, Route route, NodeStream stream, boolean isNear, long dueNanos) {
    super(dueNanos);
    this.heldUntilNanos = dueNanos;
    this.id = id;
    this.call = call;
    this.route = route;
    this.stream = stream;
    this.isNear = isNear;
    this.lane = stream.lane(route.gid(), call);
  }

  int node() {
    return route.node().node();
  }

  long sentNanos() {
    return sentNanos;
  }

  /** Whether another node forwards this attempt. */
  boolean isForwarded() {
    return !stream.address.equals(route.node().client());
  }

  /** Whether a thin link is busy with its node, or with a witness that it waits for. */
  boolean isArriving() {
    return stream.isCarrying() || inquiry.filter(WitnessedReads.Inquiry::isArriving).isPresent();
  }

  boolean isQueued() {
    return state == State.QUEUED;
  }

  boolean isSent() {
    return state == State.SENT;
  }

  /** Records that the node has executed this attempt. */
  void done(long nowNanos) {
    lane.answered(sentNanos, nowNanos);
  }

  /** The node reports that this attempt waits there. */
  void waits(String what, long nowNanos) {
    heldUntilNanos = nowNanos + NOTICE_NANOS;
    call.waits(what, nowNanos);
  }

  /** Whether the node or its link is merely busy, and is expected to reach this attempt. */
  boolean isProgressing(long nowNanos) {
    // A second request for priority would get its turn after the commit, and delay all writers.
    boolean keepsItsPlace = call.isScan() || call.request.getPriorityMillis() > 0;
    if (stream.isCarrying() || (keepsItsPlace && nowNanos - heldUntilNanos < 0)) {
      return true;
    }
    if (isNear && !call.isScan()) {
      return false; // Another replica is quicker than a busy one.
    }
    boolean isInLine =
        isQueued() ? lane.isMoving(nowNanos) : lane.isStillQueued(sentNanos, nowNanos);
    return stream.isResponsive(nowNanos) && (isInLine || (call.isBulk() && stream.isBehind(this)));
  }

  void withdrawn() {
    state = State.WITHDRAWN;
  }

  /**
   * Marks the attempt as sent. Returns its message, with the remaining time and the session's
   * current {@code firstIncomplete}.
   */
  Operation sent(long nowNanos) {
    state = State.SENT;
    sentNanos = nowNanos;
    Operation.Builder operation =
        call.request
            .setCall(id)
            .setGroup(route.gid())
            .setForwardTo(isForwarded() ? route.node().node() : 0)
            .setFollowerMayAnswer(isNear)
            .setWitnessed(inquiry.isPresent())
            .setEpoch(route.epoch())
            .setShard(call.shard())
            .setShardCount(call.shardCount())
            .setRemainingNanos(Math.max(1, call.dueNanos() - nowNanos));
    call.id().ifPresent(id -> operation.setOp(id.session().opId(call.shard(), id.seq())));
    return operation.build();
  }

  /** Whether another attempt was started, or will be, because this one took too long. */
  boolean isGivenUp() {
    return isGivenUp;
  }

  void giveUp() {
    isGivenUp = true;
  }
}
