package io.flotilla.shardkv.cut;

import io.flotilla.base.call.Backoff;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.CutObstacle.Cause;
import io.flotilla.internal.v1.CutRoundRequest;
import io.flotilla.internal.v1.CutRoundResponse;
import io.flotilla.internal.v1.PinOrder;
import io.flotilla.internal.v1.TakeCutRequest;
import io.flotilla.internal.v1.TakeCutResponse;
import io.flotilla.internal.v1.TakeCutResponse.Outcome;
import io.flotilla.raft.host.Seams;
import io.flotilla.shardkv.expiry.GroupTime;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes one attempt at a time, for all requests that are waiting, and answers each request after
 * its attempt. It keeps nothing that another coordinator would need. Owned by the loop.
 */
final class Coordinator {
  private static final String ATTEMPTS = "flotilla_cut_attempts_total";
  private static final int WAITING_MAX = 1_024;

  /** After this time without attempts, the last failure says nothing about the next one. */
  private static final long STALE_NANOS = 1_000_000_000L;

  private final Seams seams;
  private final EventLoop loop;
  private final GroupTime time;
  private final NodeState nodeState;
  private final Attempt.Nodes nodes;
  private final Backoff backoff;
  private final Alarm alarm;
  private final Set<Request> waiting = new LinkedHashSet<>();

  /** The requests of the running attempt. */
  private final List<Request> served = new ArrayList<>();

  private Optional<Attempt> running = Optional.empty();
  private Optional<CutFailure> lastFailure = Optional.empty();
  private long notBeforeNanos;
  private long limitNanos;
  private int failures;

  Coordinator(Seams seams, GroupTime time, NodeState nodeState, Attempt.Nodes nodes) {
    this.seams = seams;
    this.loop = seams.loop();
    this.time = time;
    this.nodeState = nodeState;
    this.nodes = nodes;
    this.backoff = new Backoff(seams.random());
    this.alarm = new Alarm(loop, this::startWhenDue);
    this.notBeforeNanos = loop.nanoTime();
  }

  /** Answers within {@code patienceNanos}. The node must have a map with groups. */
  void take(TakeCutRequest message, long patienceNanos, Consumer<TakeCutResponse.Builder> then) {
    if (waiting.size() + served.size() >= WAITING_MAX) {
      then.accept(failure(Outcome.OBSTACLE, "too many requests wait for a cut"));
      return;
    }
    Request request = new Request(message, patienceNanos, then);
    (mayShareRunning(request) ? served : waiting).add(request);
    startWhenDue();
  }

  /** Pins are prepared in the first round, so a request for pins waits for the next attempt. */
  private boolean mayShareRunning(Request request) {
    if (running.isEmpty() || request.order.isPresent()) {
      return false;
    }
    // SAFETY cut-follows-its-request: the looks may lack a write that the caller has seen
    if (running.get().isPastItsInstant()) {
      return false;
    }
    return true;
  }

  static TakeCutResponse.Builder failure(Outcome outcome, String reason) {
    return TakeCutResponse.newBuilder().setOutcome(outcome).setReason(reason);
  }

  private void startWhenDue() {
    if (running.isPresent() || waiting.isEmpty()) {
      return;
    }
    long delay = notBeforeNanos - loop.nanoTime();
    if (delay <= 0) {
      start();
    } else {
      alarm.ringWithin(delay);
    }
  }

  private void start() {
    if (loop.nanoTime() - notBeforeNanos > STALE_NANOS) {
      lastFailure = Optional.empty();
    }
    served.addAll(waiting);
    waiting.clear();
    Attempt attempt =
        new Attempt(
            loop,
            this::now,
            this::send,
            nodeState.map().orElseThrow(),
            seams.random().nextLong(),
            served.stream().flatMap(request -> request.order.stream()).toList(),
            limitNanos,
            LeaderRounds.limitNanosMax(nodeState.distanceNanos()));
    running = Optional.of(attempt);
    // This has the clocks read during the first rounds.
    now();
    attempt.start(obstacle -> ended(attempt, obstacle));
  }

  /** This node's own clock may be the wrong one, so the largest group that it leads decides. */
  private Optional<TimeBounds> now() {
    return nodeState.groups().stream()
        .filter(OpenGroup::isLedHere)
        .map(OpenGroup::raft)
        .max(Comparator.comparingInt(raft -> raft.status().membership().voters().size()))
        .flatMap(time::now);
  }

  /** Waits out the rests that the nodes report, so that they need not refuse an attempt. */
  private void send(
      NodeAddress node,
      CutRoundRequest.Builder request,
      long timeoutNanos,
      Consumer<Optional<CutRoundResponse>> then) {
    nodes.send(
        node,
        request,
        timeoutNanos,
        response -> {
          response.ifPresent(given -> waitFor(given.getRestNanos()));
          then.accept(response);
        });
  }

  private void waitFor(long nanos) {
    long now = loop.nanoTime();
    notBeforeNanos = now + Math.max(notBeforeNanos - now, nanos);
  }

  private void ended(Attempt attempt, Optional<CutFailure> obstacle) {
    running = Optional.empty();
    limitNanos = attempt.nextLimitNanos();
    if (obstacle.isEmpty()) {
      succeeded(attempt);
    } else if (obstacle.get().cause() == Cause.RESTING) {
      // This was only too early, because the pause before was another coordinator's or has failed.
      waitFor(backoff.nanosAfter(failures));
      served.forEach(Request::giveUp);
    } else {
      failed(obstacle.get());
    }
    served.clear();
    startWhenDue();
  }

  private void failed(CutFailure obstacle) {
    seams.meter().count(ATTEMPTS, 1);
    seams.meter().count("flotilla_cut_failures_total", obstacle.cause().name(), 1);
    waitFor(backoff.nanosAfter(failures++));
    lastFailure = Optional.of(obstacle);
    served.forEach(Request::giveUp);
  }

  private void succeeded(Attempt attempt) {
    seams.meter().count(ATTEMPTS, 1);
    failures = 0;
    lastFailure = Optional.empty();
    TakeCutResponse cut =
        TakeCutResponse.newBuilder()
            .setOutcome(Outcome.TAKEN)
            .setTimeMillis(attempt.timeMillis())
            .addAllPositions(Arrays.stream(attempt.positions()).boxed().toList())
            .addAllEras(attempt.eras())
            .build();
    List<PinOrder> unwanted = new ArrayList<>();
    for (Request request : served) {
      Optional<String> refusal = request.order.flatMap(order -> attempt.refusalOf(order.getId()));
      if (refusal.isPresent() || request.isAnswered) {
        request.order.ifPresent(unwanted::add);
        refusal.ifPresent(reason -> request.answer(failure(Outcome.PINS_REFUSED, reason)));
      } else {
        request.answer(withPins(cut, attempt, request.order));
      }
    }
    attempt.release(unwanted);
  }

  private static TakeCutResponse.Builder withPins(
      TakeCutResponse cut, Attempt attempt, Optional<PinOrder> order) {
    TakeCutResponse.Builder response = cut.toBuilder();
    if (order.isPresent()) {
      response.setPin(order.get().getId());
      attempt.looks().stream()
          .filter(look -> look.getShardsCount() > 0)
          .forEach(response::addGroups);
    }
    return response;
  }

  private String whatIsInTheWay() {
    return lastFailure
        .or(() -> running.map(Attempt::awaited))
        .map(CutFailure::text)
        .orElse("the groups serve their writers after the pause for the last cut");
  }

  private final class Request {
    private final Optional<PinOrder> order;
    private final Consumer<TakeCutResponse.Builder> then;
    private final Timeout timer;
    private boolean isAnswered;

    Request(TakeCutRequest message, long patienceNanos, Consumer<TakeCutResponse.Builder> then) {
      this.order =
          message.hasPins()
              ? Optional.of(
                  message.getPins().toBuilder()
                      .setId(seams.random().nextLong(1, Long.MAX_VALUE))
                      .build())
              : Optional.empty();
      this.then = then;
      this.timer = loop.schedule(patienceNanos, this::giveUp);
    }

    private void giveUp() {
      answer(failure(Outcome.OBSTACLE, whatIsInTheWay()));
    }

    private void answer(TakeCutResponse.Builder response) {
      if (!isAnswered) {
        isAnswered = true;
        timer.cancel();
        waiting.remove(this);
        then.accept(response);
      }
    }
  }
}
