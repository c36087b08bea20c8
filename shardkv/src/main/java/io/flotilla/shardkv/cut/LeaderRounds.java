package io.flotilla.shardkv.cut;

import io.flotilla.base.Meter;
import io.flotilla.base.rpc.Distance;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.CutObstacle;
import io.flotilla.internal.v1.CutObstacle.Cause;
import io.flotilla.internal.v1.CutRoundRequest;
import io.flotilla.internal.v1.CutRoundRequest.Round;
import io.flotilla.internal.v1.CutRoundResponse;
import io.flotilla.internal.v1.CutRoundResponse.RefusedPin;
import io.flotilla.internal.v1.GroupLook;
import io.flotilla.internal.v1.PinOrder;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.ReadResult;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Answers the rounds of attempts for the groups that this node leads. It takes part in one attempt
 * at a time, and rests after each pause, however many callers or coordinators there are. Owned by
 * the loop.
 */
final class LeaderRounds {
  /** No round may wait, or make others wait, for longer, unless the links are long. */
  static final long LIMIT_NANOS_MAX = 1_000_000_000L;

  /** A drain applies, resolves and forgets decisions, and then waits for the next round. */
  private static final int LIMIT_ROUND_TRIPS = 8;

  /**
   * A pause counts from the first write that it makes wait, because between distant leaders most of
   * it holds nobody. This much always counts, so that cuts without writers leave room for moves.
   */
  private static final long CHARGED_NANOS_MIN = 50_000_000;

  private static final double SECOND_NANOS = 1e9;

  private final EventLoop loop;
  private final NodeState nodeState;
  private final CutPins pins;
  private final Meter meter;
  private final IntConsumer onDrain;
  private final CutCooldown cooldown;
  private Optional<Participation> current = Optional.empty();

  /**
   * @param onDrain is given the gid of each group that waits for its decisions to be forgotten
   */
  LeaderRounds(
      EventLoop loop, NodeState nodeState, CutPins pins, Meter meter, IntConsumer onDrain) {
    this.loop = loop;
    this.nodeState = nodeState;
    this.pins = pins;
    this.meter = meter;
    this.onDrain = onDrain;
    this.cooldown = new CutCooldown(loop.nanoTime());
  }

  /** A group has applied entries or changed its role. */
  void changed(int gid) {
    if (current.isPresent()) {
      current.get().changed(gid);
    }
  }

  void serve(CutRoundRequest request, Consumer<CutRoundResponse> then) {
    Consumer<CutRoundResponse.Builder> answer =
        response -> then.accept(response.setRestNanos(restNanos()).build());
    switch (request.getRound()) {
      case ANNOUNCE -> announce(request, answer);
      case DRAIN, HOLD -> pause(request, answer);
      case CONFIRM -> new Confirmation(answer).start(request);
      case RELEASE, UNRECOGNIZED -> {
        end(request);
        request.getPinsList().forEach(order -> pins.release(order.getId()));
        answer.accept(CutRoundResponse.newBuilder());
      }
    }
  }

  private void announce(CutRoundRequest request, Consumer<CutRoundResponse.Builder> answer) {
    List<OpenGroup> led = nodeState.groups().stream().filter(OpenGroup::isLedHere).toList();
    if (restNanos() > 0 || current.filter(Participation::pausesWriters).isPresent()) {
      List<Integer> gids = led.stream().map(OpenGroup::gid).toList();
      answer.accept(refusal(gids, Cause.RESTING));
      return;
    }
    current.ifPresent(Participation::end);
    Participation next = new Participation(loop, request.getAttempt(), led, this::paused);
    current = Optional.of(next);
    next.announce(limitOf(request), request.getPinsList(), pins, answer);
  }

  private void pause(CutRoundRequest request, Consumer<CutRoundResponse.Builder> answer) {
    List<Integer> gids = request.getGroupsList().stream().map(GroupLook::getGid).toList();
    Optional<Participation> ours = partIn(request).filter(it -> it.expects(request.getRound()));
    if (ours.isEmpty()) {
      answer.accept(refusal(gids, Cause.CHANGED));
      return;
    }
    ours.get().pause(request.getRound(), gids, limitOf(request), answer);
    if (request.getRound() == Round.DRAIN) {
      gids.forEach(onDrain::accept);
    }
  }

  private void end(CutRoundRequest request) {
    Optional<Participation> ours = partIn(request);
    if (ours.isPresent()) {
      current = Optional.empty();
      ours.get().end();
    }
  }

  private Optional<Participation> partIn(CutRoundRequest request) {
    return current.filter(participation -> participation.isOf(request.getAttempt()));
  }

  private void paused(long nanos, long waitedNanos) {
    meter.observe("flotilla_cut_pause_seconds", waitedNanos / SECOND_NANOS);
    cooldown.afterPause(loop.nanoTime(), Math.min(nanos, Math.max(waitedNanos, CHARGED_NANOS_MIN)));
  }

  private long restNanos() {
    return cooldown.leftNanos(loop.nanoTime());
  }

  /** The longest limit of a round, on a node with this round trip to its peers. */
  static long limitNanosMax(long distanceNanos) {
    return Distance.timeLimit(LIMIT_NANOS_MAX, LIMIT_ROUND_TRIPS, distanceNanos);
  }

  private long limitOf(CutRoundRequest request) {
    return Math.max(0, Math.min(limitNanosMax(nodeState.distanceNanos()), request.getLimitNanos()));
  }

  private static CutRoundResponse.Builder refusal(List<Integer> gids, Cause cause) {
    CutRoundResponse.Builder response = CutRoundResponse.newBuilder();
    gids.forEach(
        gid -> response.addObstacles(CutObstacle.newBuilder().setGid(gid).setCause(cause)));
    return response;
  }

  /** The second look. It needs only the request, so it also succeeds after the pause has ended. */
  private final class Confirmation {
    private final Consumer<CutRoundResponse.Builder> answer;
    private final CutRoundResponse.Builder response = CutRoundResponse.newBuilder();
    private int missing;

    Confirmation(Consumer<CutRoundResponse.Builder> answer) {
      this.answer = answer;
    }

    void start(CutRoundRequest request) {
      missing = request.getGroupsCount() + 1;
      request.getGroupsList().forEach(first -> confirm(first, request.getPinsList()));
      end(request);
      countDown();
    }

    private void confirm(GroupLook first, List<PinOrder> orders) {
      Optional<OpenGroup> found = nodeState.ledGroup(first.getGid());
      if (found.isEmpty()) {
        refuse(first, Cause.NO_LEADER);
        return;
      }
      OpenGroup group = found.get();
      GroupStatus status = group.raft().status();
      // SAFETY cut-looks-twice: the first looks were taken at different times
      if (!DoubleCollect.isUnchanged(
          first, group.raft().id(), status.term(), status.last().index())) {
        refuse(first, Cause.CHANGED);
        return;
      }
      if (first.getShardsCount() > 0) {
        orders.forEach(order -> pin(group, order));
      }
      group.raft().readIndex(result -> heardQuorum(first, result));
    }

    private void pin(OpenGroup group, PinOrder order) {
      pins.pin(group, order)
          .ifPresent(reason ->
              response.addRefusedPins(
                  RefusedPin.newBuilder().setId(order.getId()).setReason(reason)));
    }

    private void heardQuorum(GroupLook first, ReadResult result) {
      // SAFETY cut-needs-a-quorum: the log of a deposed leader is unchanged too
      if (result instanceof ReadResult.Ready) {
        response.addGroups(GroupLook.newBuilder().setGid(first.getGid()));
        countDown();
      } else {
        refuse(first, Cause.NO_QUORUM);
      }
    }

    private void refuse(GroupLook first, Cause cause) {
      response.addObstacles(CutObstacle.newBuilder().setGid(first.getGid()).setCause(cause));
      countDown();
    }

    private void countDown() {
      if (--missing == 0) {
        answer.accept(response);
      }
    }
  }
}
