package io.flotilla.client.call;

import io.flotilla.base.call.Backoff;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.host.ClientSeams;
import io.flotilla.client.map.MapWatch;
import io.flotilla.client.routing.ShardRouter;
import io.flotilla.client.routing.ShardRouter.Route;
import io.flotilla.client.session.Session;
import io.flotilla.client.session.Sessions;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Carries each call from its submission to its completion. Owned by the loop.
 *
 * <p>A client cannot tell a lost request from a lost response, or a dead leader from a slow one. So
 * it sends <i>attempts</i> until one is answered or the call's deadline has passed.
 *
 * <p><b>Invariant:</b> all attempts of a write that may have taken effect carry the same operation
 * id, so the write is applied at most once. The first result completes the call.
 *
 * <p>For example, a leader commits a put and dies before it responds. The attempt times out, and
 * the next one goes to another replica. The new leader finds the id in the session, and returns the
 * recorded result. With a new id, it would apply the put again, over any later write.
 *
 * <p>A call waits for one attempt at a time. One that times out is given up but not cancelled, so
 * its response still counts. An attempt on a node that is merely busy is not repeated, because that
 * would multiply the load just when it is too high.
 *
 * <p>{@link Refusals} decides what a refusal means, {@link Failover} what happens to the calls when
 * the client changes clusters, and {@link TimeoutCauses} what a call reports at its deadline.
 */
public final class Calls {
  /** The shortest time between two sweeps, and how often a call that cannot be sent is tried. */
  private static final long SWEEP_NANOS = 20_000_000;

  private static final long ATTEMPT_NANOS = 1_000_000_000;

  /** Interval between checks of a slow attempt. */
  private static final long RECHECK_NANOS = 250_000_000;

  private final EventLoop loop;
  private final ShardRouter router;
  private final Sessions sessions;
  private final MapWatch watch;
  private final Backoff backoff;
  private final NodeStreams streams;
  private final Refusals refusals;
  private final NearReads near;
  private final WitnessedReads witnessed;
  private final Failover failover;
  private final TimeoutCauses causes;
  private final DueHeap<PendingCall> pending = new DueHeap<>();
  private final DueHeap<Attempt> awaited = new DueHeap<>();

  /** One timer for all timeouts. It is only ever brought forward, so most calls do not touch it. */
  private final Alarm sweep;

  private List<PendingCall> waiting = new ArrayList<>();
  private long lastAttempt;
  private boolean isClosed;

  public Calls(
      ClientSeams seams,
      ShardRouter router,
      Sessions sessions,
      MapWatch watch,
      List<String> endpoints,
      Zone zone) {
    this.loop = seams.loop();
    this.router = router;
    this.sessions = sessions;
    this.watch = watch;
    this.backoff = new Backoff(seams.random());
    this.streams = new NodeStreams(seams, endpoints, watch::cluster, new StreamEvents());
    this.refusals = new Refusals(this, router, sessions, watch);
    this.near = new NearReads(loop, zone, router, this::submit, this::resume);
    this.witnessed = new WitnessedReads(loop, router, streams, new WitnessEvents());
    this.failover = new Failover(this);
    this.causes = new TimeoutCauses(router, sessions, watch, streams, failover);
    this.sweep = new Alarm(loop, this::sweep);
    sessions.onOpened(this::resume);
  }

  public void submit(PendingCall call) {
    if (isClosed) {
      call.refuse();
    } else {
      submitEvenIfClosing(call);
    }
  }

  /** For the client's own last calls, between {@link #refuse} and {@link #close}. */
  public void submitEvenIfClosing(PendingCall call) {
    failover.mark(call);
    pending.add(call);
    dispatch(call);
    sweep.ringBy(call.dueNanos());
  }

  public List<PendingCall> pending() {
    return pending.entries();
  }

  /** Drops {@code call} without completing it. */
  public void cancel(PendingCall call) {
    if (!call.isDone()) {
      finish(call);
    }
  }

  /** Switches to a newer map. */
  public void take(ShardMap map) {
    boolean hasSameGroups = router.map().filter(map::hasSameGroups).isPresent();
    router.update(map);
    sessions.learn(map);
    if (!hasSameGroups) {
      streams.keepOnly(map);
      near.groupsChanged(map);
      witnessed.forgetNodes();
    }
    resume();
  }

  /** Fails the calls that wait for a map or a session, because a node refused the credentials. */
  public void denyWaiting(FlotillaException denial) {
    List.copyOf(waiting).forEach(call -> deny(call, denial));
  }

  /** The outcome is unknown if an earlier attempt may have been admitted before the denial. */
  void deny(PendingCall call, FlotillaException denial) {
    if (!call.isDone()) {
      fail(call, call.mayHaveHappened() ? call.failure("the user lost its permissions") : denial);
    }
  }

  /** Fails the pending calls and all later ones, but stays connected. */
  public void refuse() {
    isClosed = true;
    while (!pending.isEmpty()) {
      fail(pending.first(), pending.first().failure("the client was closed").ofClosed());
    }
  }

  public void close() {
    refuse();
    waiting.clear();
    sweep.cancel();
    witnessed.close();
    streams.close();
  }

  private void dispatch(PendingCall call) {
    if (call.isDone()) {
      return;
    }
    if (call.completion.isCancelled()) {
      fail(call, call.failure("cancelled"));
      return;
    }
    long now = loop.nanoTime();
    if (call.isDue(now)) {
      fail(call, timedOut(call));
      return;
    }
    if (call.isTooLateAfterBusy(now)) {
      return; // The sweep ends it.
    }
    if (router.map().isEmpty() || failover.holds(call)) {
      park(call, now);
      return;
    }
    call.place(router.map().get().shardCount());
    if (near.holds(call, now) || (call.isMutation && !ensureId(call, now))) {
      park(call, now);
      return;
    }
    Optional<Route> nearby = near.route(call, now);
    if (nearby.isPresent()) {
      call.nearGroup = nearby.get().gid();
      send(call, nearby.get(), true, now, near.patienceNanos(call, now, ATTEMPT_NANOS));
      return;
    }
    Optional<Route> route =
        call.isForAnyReplica() ? near.anywhere(call.shard()) : router.route(call.shard());
    if (route.isEmpty()) {
      // The next map or sweep resumes the call. A retry timer would never back off, because an
      // unsent call counts no attempts.
      watch.refresh();
      park(call, now);
    } else {
      send(call, route.get(), false, now, ATTEMPT_NANOS);
    }
  }

  /** Whether the mutation has an operation id. Assigns one if a session is open. */
  private boolean ensureId(PendingCall call, long now) {
    if (call.id().isPresent()) {
      return true;
    }
    Optional<Session> session = sessions.next(call.shard(), now);
    if (session.isEmpty()) {
      if (sessions.isFull()) {
        call.refused(Code.BUSY);
      }
      return false;
    }
    call.id(new PendingCall.Id(session.get(), session.get().begin(call.shard())));
    return true;
  }

  private void send(PendingCall call, Route route, boolean isNear, long now, long patienceNanos) {
    NodeStream stream = streams.to(route.node().client());
    Attempt attempt = new Attempt(++lastAttempt, call, route, stream, isNear, now + patienceNanos);
    call.attempted(attempt).forEach(old -> old.stream.forget(old));
    awaited.add(attempt);
    sweep.ringBy(attempt.dueNanos());
    stream.send(attempt);
    witnessed.askFor(attempt, pending.size(), now);
  }

  private void answered(Attempt attempt, Outcome outcome) {
    awaited.remove(attempt);
    if (outcome.hasProvisional() && attempt.inquiry.isPresent()) {
      attempt.inquiry.get().leaderAnswered(outcome.getProvisional());
    } else {
      attempt.call.over(attempt);
      take(attempt, outcome);
    }
  }

  private void take(Attempt attempt, Outcome outcome) {
    PendingCall call = attempt.call;
    if (call.isDone()) {
      return;
    }
    near.answered(attempt, outcome);
    // A request and its result have the same field number.
    if (outcome.getResultCase().getNumber() == call.request.getRequestCase().getNumber()) {
      if (!attempt.isGivenUp() && !call.isForAnyReplica()) {
        int named = outcome.getLeader();
        router.leads(attempt.route.gid(), named != 0 ? named : attempt.node());
      }
      finish(call);
      call.completion.answered(outcome);
    } else {
      refusals.take(attempt, outcome.getRefusal(), loop.nanoTime());
    }
  }

  /**
   * Follows a hint at once in the first attempts. Later ones back off, because two nodes with
   * outdated hints may point at each other.
   */
  void retry(PendingCall call, boolean isHinted) {
    if (isHinted && call.attempts() < 3) {
      dispatch(call);
    } else {
      retryLater(call);
    }
  }

  void retryLater(PendingCall call) {
    retryLater(call, 0);
  }

  void retryLater(PendingCall call, long extraNanos) {
    loop.schedule(extraNanos + backoff.nanosAfter(call.attempts()), () -> dispatch(call));
  }

  private void resume() {
    if (!waiting.isEmpty()) {
      List<PendingCall> now = waiting;
      waiting = new ArrayList<>();
      now.forEach(this::dispatch);
    }
  }

  void finish(PendingCall call) {
    pending.remove(call);
    for (Attempt attempt : call.done()) {
      awaited.remove(attempt);
      attempt.stream.forget(attempt);
    }
  }

  void fail(PendingCall call, FlotillaException failure) {
    finish(call);
    call.completion.failed(failure);
  }

  private FlotillaException timedOut(PendingCall call) {
    return call.timedOut(loop.nanoTime(), causes.of(call));
  }

  private void park(PendingCall call, long now) {
    waiting.add(call);
    sweep.ringBy(now + SWEEP_NANOS);
  }

  private void sweepFor(DueHeap<?> heap, long now) {
    if (!heap.isEmpty()) {
      sweep.ringBy(now + Math.max(SWEEP_NANOS, heap.first().dueNanos() - now));
    }
  }

  /** Fails calls past their deadline and gives up attempts that timed out. */
  private void sweep() {
    long now = loop.nanoTime();
    while (!pending.isEmpty() && pending.first().isDue(now)) {
      PendingCall late = pending.first();
      if (late.isArriving()) {
        pending.postpone(late, now + ATTEMPT_NANOS);
      } else {
        fail(late, timedOut(late));
      }
    }
    while (!awaited.isEmpty() && awaited.first().isDue(now)) {
      Attempt late = awaited.first();
      if (late.isProgressing(now)) {
        awaited.postpone(late, now + RECHECK_NANOS);
      } else {
        giveUp(late);
      }
    }
    waiting.removeIf(PendingCall::isDone);
    resume();
    sweepFor(pending, now);
    sweepFor(awaited, now);
  }

  /** Gives up an attempt. A queued one is never sent; a sent one may still get a response. */
  private void giveUp(Attempt attempt) {
    awaited.remove(attempt);
    if (attempt.call.isScan() && attempt.call.isRepetition(attempt)) {
      // A repeated scan only adds load. The node's first one stays, or no slow page would arrive.
      attempt.stream.forget(attempt);
      attempt.call.over(attempt);
    } else if (attempt.stream.withdraw(attempt)) {
      attempt.call.over(attempt);
    }
    attempt.giveUp();
    // The whole group may be gone, and then no refusal will say so.
    watch.refresh();
    retryElsewhere(attempt);
  }

  private void lost(Attempt attempt) {
    awaited.remove(attempt);
    attempt.call.over(attempt);
    if (!attempt.isGivenUp()) {
      retryElsewhere(attempt);
    }
  }

  private void retryElsewhere(Attempt attempt) {
    if (attempt.isForwarded()) {
      streams.notForwarded(attempt.stream);
    }
    near.unanswered(attempt);
    router.unreachable(attempt.route.gid(), attempt.node());
    retry(attempt.call, attempt.call.attempts() == 1);
  }

  /** Discards all cached state, because the next map belongs to another cluster. */
  public void forgetCluster(String reason) {
    router.forget();
    sessions.forget();
    near.forget();
    witnessed.forgetNodes();
    failover.leaveCluster(reason);
    streams.close();
  }

  /** Sets whether the reads accept the old data of a cluster that has a successor. */
  public void readCopies(boolean areAccepted) {
    failover.readCopies(areAccepted);
  }

  /**
   * Makes the calls follow the cluster's successor. {@code listener} runs when a refusal names one,
   * and must {@link #pause} the calls.
   */
  public void onSuccessor(Consumer<Lineage> listener) {
    failover.onSuccessor(listener);
  }

  /** See {@link Failover#follows}. */
  boolean follows(PendingCall call, Lineage lineage) {
    return failover.follows(call, lineage);
  }

  /** Makes new calls wait. They report {@code cause} at their deadline. */
  public void pause(String cause) {
    failover.pause(cause);
  }

  public void unpause() {
    failover.unpause();
    resume();
  }

  public boolean isPaused() {
    return failover.isPaused();
  }

  public String causeOfPause() {
    return causes.ofPause();
  }

  /** Sets a text that is appended to the cause of each timeout. */
  public void addToCauses(String end) {
    causes.endWith(end);
  }

  /** Whether a write may have taken effect, and has no answer yet. */
  public boolean hasOpenWrites() {
    return pending.entries().stream().anyMatch(PendingCall::mayHaveHappened);
  }

  private final class WitnessEvents implements WitnessedReads.Listener {
    @Override
    public void onConfirmed(Attempt attempt, Outcome outcome) {
      take(attempt, outcome);
    }

    @Override
    public void onUnconfirmed(Attempt attempt) {
      if (!attempt.isGivenUp()) {
        dispatch(attempt.call);
      }
    }
  }

  /** Handles stream events. Streams hold no attempts of completed calls. */
  private final class StreamEvents implements NodeStream.Listener {
    @Override
    public void onOutcome(Attempt attempt, Outcome outcome) {
      Calls.this.answered(attempt, outcome);
    }

    @Override
    public void onDenied(List<Attempt> attempts, FlotillaException denial) {
      for (Attempt attempt : attempts) {
        awaited.remove(attempt);
        attempt.call.over(attempt);
      }
      attempts.forEach(attempt -> deny(attempt.call, denial));
    }

    @Override
    public void onCancelled(Attempt attempt) {
      fail(attempt.call, attempt.call.failure("cancelled"));
    }

    @Override
    public void onOver(List<Attempt> unanswered, List<Attempt> unsent) {
      unanswered.forEach(attempt -> attempt.call.unanswered());
      unanswered.forEach(Calls.this::lost);
      unsent.forEach(Calls.this::lost);
      watch.refresh();
    }
  }
}
