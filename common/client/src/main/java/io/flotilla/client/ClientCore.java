package io.flotilla.client;

import io.flotilla.base.rpc.Endpoints;
import io.flotilla.client.atomically.ConflictBackoff;
import io.flotilla.client.call.Calls;
import io.flotilla.client.call.PendingCall;
import io.flotilla.client.coordination.Tasks;
import io.flotilla.client.cut.Cuts;
import io.flotilla.client.handoff.Inbox;
import io.flotilla.client.handoff.PendingWork;
import io.flotilla.client.routing.ShardRouter;
import io.flotilla.client.session.Sessions;
import io.flotilla.client.transaction.TransactionRun;
import io.flotilla.client.view.Views;
import io.flotilla.client.watch.Watchers;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Assembles and closes the parts of one client, which all its variants share. Any thread. */
final class ClientCore {
  final ClientSeams seams;
  final Admission admission;
  final Flushes flushes;
  final KeyCalls keys;
  final ScanCalls scans;
  final TransactionCalls transactions;
  final AdminClient admin;
  final ReplicaClient replicas;
  final Watchers watchers;
  final Cuts cuts;
  final Views views;
  final Tasks coordination;

  private final Calls calls;
  private final MapWatch watch;
  private final Sessions sessions;
  private final Inbox<PendingCall> inbox;
  private final ConflictBackoff conflicts;

  /** The scans, transactions and cuts, which fail if the client loses its cluster or its login. */
  private final PendingWork runs;

  /** The calls to the controller and to replicas, which need no map. */
  private final PendingWork maintenance;

  private final Optional<Runnable> stopLoop;
  private final CompletableFuture<Void> disconnected = new CompletableFuture<>();

  /** Owned by the loop. */
  private boolean isShuttingDown;

  /**
   * @param stopLoop empty if the loop is the caller's, so that nobody here may wait for it
   */
  ClientCore(ClientSeams seams, ClientConfig config, Optional<Runnable> stopLoop) {
    this.seams = seams;
    this.stopLoop = stopLoop;
    long deadlineNanos = config.deadline().toNanos();
    this.admission = new Admission(seams.loop(), config.maxPending());
    this.runs = new PendingWork(seams.loop());
    this.maintenance = new PendingWork(seams.loop());
    this.conflicts = new ConflictBackoff(seams);
    Endpoints endpoints = new Endpoints(config.endpoints(), seams.random());
    ShardRouter router = new ShardRouter();
    this.watch = new MapWatch(seams, endpoints);
    Endpoints issuers = new Endpoints(endpoints);
    this.sessions = new Sessions(seams, issuers);
    this.calls = new Calls(seams, router, sessions, watch, config.endpoints());
    this.admin =
        new AdminClient(
            seams, new Endpoints(config.endpoints(), seams.random()), maintenance, deadlineNanos);
    this.replicas = new ReplicaClient(seams, maintenance, deadlineNanos);
    this.coordination = new Tasks(seams.loop(), () -> router.map().isPresent());
    this.inbox = new Inbox<>(seams.loop(), calls::submit, PendingCall::refuse);
    endpoints.onDenied(denial -> deny(FlotillaException.denied(denial)));
    issuers.onDenied(denial -> deny(FlotillaException.denied(denial)));
    this.watchers = new Watchers(seams, config.endpoints(), watch);
    this.cuts = new Cuts(seams, config.endpoints(), watch, runs);
    this.views = new Views(seams, config.endpoints(), cuts);
    this.flushes =
        new Flushes(
            seams.loop(),
            () -> Stream.concat(inbox.waiting().stream(), calls.pending().stream()).toList());
    this.scans = new ScanCalls(seams, admission, router, watch, calls, runs);
    this.transactions =
        new TransactionCalls(
            new TransactionRun.Context(seams, router, watch, sessions, calls),
            admission,
            flushes,
            conflicts,
            runs);
    this.keys = new KeyCalls(seams, admission, flushes, transactions, inbox);
    watch.onClusterChanged(this::forgetCluster);
    watch.onMap(
        map -> {
          admin.learn(map);
          calls.take(map);
          watchers.mapChanged(map);
          cuts.mapChanged(map);
        });
    seams.loop().execute(watch::start);
  }

  void close() {
    refuse();
    seams.loop().execute(this::shutDown);
    // The process may end next, and the loop's thread with it.
    if (stopLoop.isPresent() && !seams.loop().inLoop() && !coordination.leases().isEmpty()) {
      disconnected.join();
    }
  }

  private void forgetCluster() {
    calls.forgetCluster();
    watchers.forgetCluster();
    runs.interrupt(
        new FlotillaException(
            FlotillaException.Code.UNAVAILABLE, "a different cluster took over the endpoints"));
  }

  private void deny(FlotillaException denial) {
    calls.denyWaiting(denial);
    watchers.failAll(denial);
    runs.interrupt(denial);
  }

  /** Fails the calls at once, and disconnects when the nodes have heard of leases and views. */
  private void shutDown() {
    if (!isShuttingDown) {
      isShuttingDown = true;
      failCalls();
      var unusedRevokes =
          LastRevokes.send(seams.loop(), calls, coordination.leases()).thenRun(this::disconnect);
      views.close(
          () -> {
            var unused = disconnected.thenRun(() -> stopLoop.ifPresent(Runnable::run));
          });
    }
  }

  private void failCalls() {
    calls.refuse();
    watchers.close("the client is closed");
    runs.close();
    conflicts.close();
    maintenance.close();
  }

  private void disconnect() {
    watch.close();
    sessions.close();
    calls.close();
    disconnected.complete(null);
  }

  /** Fails all calls after the loop has died, so that no caller waits forever. */
  void abandon() {
    try {
      refuse();
      views.abandon();
      failCalls();
      disconnect();
      stopLoop.ifPresent(Runnable::run);
    } finally {
      disconnected.complete(null);
    }
  }

  private void refuse() {
    coordination.close();
    flushes.close();
    inbox.close();
    runs.refuse();
    conflicts.refuse();
    maintenance.refuse();
  }
}
