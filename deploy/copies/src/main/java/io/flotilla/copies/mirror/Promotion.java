package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.reserve.VersionFloor;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.UserList;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Opens a cluster to all writers: a standby at the last cut that a mirror has recorded, or a
 * demoted cluster as it is. A standby needs neither its primary nor the mirror for that. It can be
 * repeated after any step. One step at a time.
 *
 * @param other connects to the other cluster of the pair, given its last known endpoints
 * @param force also promotes a standby whose keys are no moment of the primary, and a demoted
 *     cluster whose successor does not answer
 * @param detach makes the standby a cluster of its own, which replaces no other
 */
public record Promotion(
    FlotillaClient client,
    Function<List<String>, FlotillaClient> other,
    EventLoop loop,
    LongSupplier wallMillis,
    boolean force,
    boolean detach,
    MirrorListener listener) {
  /**
   * The moment of the primary that a promoted standby began with.
   *
   * @param token the primary's positions at that moment
   */
  public record Reached(Instant time, WatchToken token) {}

  /** The answer is empty for a demoted cluster, and for a standby that was at no moment. */
  public CompletableFuture<Optional<Reached>> run() {
    return Site.of(client)
        .thenCompose(
            site ->
                site.role() == Site.Role.DEMOTED
                    ? reopen(site).thenApply(done -> Optional.empty())
                    : promote(site).thenCompose(done -> site.again()).thenCompose(this::conclude));
  }

  /** Only undoes a demotion. An operator may come late, when the cluster has become a standby. */
  public CompletableFuture<Optional<Reached>> runIfDemoted() {
    return Site.of(client)
        .thenCompose(
            site ->
                switch (site.role()) {
                  case DEMOTED -> reopen(site);
                  case PRIMARY -> Steps.done();
                  default ->
                      throw new StandbyRefusal(
                          "the cluster is %s, and not demoted", site.role().words);
                })
        .thenApply(done -> Optional.empty());
  }

  private CompletableFuture<Void> promote(Site site) {
    if (site.promotion().isPresent() && site.role() != Site.Role.RESTORING) {
      return site.role() == Site.Role.PROMOTING ? finish(site, true, wallMillis) : Steps.done();
    }
    // A refusal comes before the reservation, so that it leaves the mirror running.
    check(site);
    return site.nextWriter(true)
        .thenCompose(writer -> Standby.take(loop, site, writer.pastQuota()))
        .thenCompose(
            standby ->
                standby.site.role() == Site.Role.STANDBY
                    ? promote(standby, site.standing().isWhole())
                    : promote(standby.site));
  }

  private CompletableFuture<Void> promote(Standby standby, boolean isWhole) {
    check(standby.site);
    StandbyState state = standby.state();
    StandbyState.Builder last = state.toBuilder().clearStaged();
    if (detach) {
      last.setLineage(
          Standby.lineageOf(state).toBuilder().clearPredecessors().build().toByteString());
    }
    CompletableFuture<Void> finished = state.getStaged() > 0 ? standby.recover() : Steps.done();
    return finished
        .handle((done, failure) -> isIntact(Optional.ofNullable(failure)) && isWhole)
        .thenAccept(
            isMoment -> {
              if (!isMoment) {
                last.clearToken().clearCutMs();
              }
            })
        .thenCompose(done -> standby.raise(floor(state, wallMillis)))
        .thenCompose(done -> open(standby, last.build(), listener));
  }

  private void check(Site site) {
    if (site.role() != Site.Role.STANDBY) {
      throw new StandbyRefusal("this cluster is not a standby");
    }
    if (detach && !site.lineage().getSuccessor().isEmpty()) {
      throw new StandbyRefusal(
          "this standby has been the primary, so applications would return to it; detach a new standby instead");
    }
    if (force) {
      return;
    }
    StandbyState state = site.state().orElse(StandbyState.getDefaultInstance());
    // SAFETY no-promotion-during-a-copy: the keys are no moment of the primary
    if (state.getPhase() == StandbyState.Phase.COPYING) {
      throw new StandbyRefusal(
          "the standby is in the middle of a full copy, so its keys are no moment of the primary;"
              + " wait for the mirror, restore a backup, or give --force to keep what it has");
    }
    if (!site.standing().isWhole()) {
      throw new StandbyRefusal(
          "the standby has lost shards of its own; give --force to keep what it has");
    }
  }

  /** Only force gets past a staged interval that the standby has lost. */
  private boolean isIntact(Optional<Throwable> failure) {
    Optional<Throwable> cause = failure.map(Futures::causeOf);
    if (cause.isPresent() && !(force && cause.get() instanceof StandbyRefusal)) {
      throw new CompletionException(cause.get());
    }
    return cause.isEmpty();
  }

  /** Records the promotion of a standby whose keys and versions are final, and releases it. */
  static CompletableFuture<Void> open(Standby standby, StandbyState last, MirrorListener listener) {
    FlotillaClient client = standby.site.client();
    StandbyState.Builder promoted =
        last.toBuilder().setPhase(StandbyState.Phase.PROMOTED).clearUsers().clearSharedUsers();
    UserList users = Standby.parse(UserList.parser(), last.getUsers());
    return SharedUsers.adopt(client.admin(), last.getSharedUsersList(), users, listener::warn)
        .thenAccept(promoted::addAllSharedUsers)
        .thenCompose(done -> client.watch(WatchSpec.prefix(ByteString.EMPTY)))
        .thenCompose(
            watch -> {
              promoted.setStart(watch.token().toString());
              watch.close();
              return standby.record(promoted.build());
            })
        .thenCompose(done -> withLineage(standby.site, standby.writer, last).release(0));
  }

  /** Ends a promotion that is recorded. Release 0.4.0 records no start, and sets its floor last. */
  static CompletableFuture<Void> finish(Site site, boolean isBrief, LongSupplier wallMillis) {
    StandbyState state = site.promotion().orElseThrow();
    long floor = state.getStart().isEmpty() ? floor(state, wallMillis) : 0;
    return site.nextWriter(isBrief)
        .thenCompose(writer -> withLineage(site, writer, state).releaseRest(floor));
  }

  private static ReservedWriter withLineage(Site site, ReservedWriter writer, StandbyState state) {
    return site.hasRoles() ? writer.with(Standby.lineageOf(state)) : writer;
  }

  static long floor(StandbyState state, LongSupplier wallMillis) {
    return VersionFloor.above(
        state.getHighestVersion(), state.getHighestEpoch(), wallMillis.getAsLong());
  }

  private CompletableFuture<Optional<Reached>> conclude(Site promoted) {
    StandbyState state = promoted.state().orElseThrow();
    Optional<Reached> reached =
        Optional.of(state.getToken())
            .filter(token -> !token.isEmpty())
            .map(
                token ->
                    new Reached(Instant.ofEpochMilli(state.getCutMs()), WatchToken.parse(token)));
    if (reached.isEmpty()) {
      listener.warn("the cluster is promoted, but its keys are no moment of the primary");
    }
    boolean replaces = Standby.lineageOf(state).getPredecessorsCount() > 0;
    return (replaces ? fence(promoted, state) : Steps.done()).thenApply(done -> reached);
  }

  /** The standby is open by now, so its writers do not wait for a primary that is silent. */
  private CompletableFuture<Void> fence(Site promoted, StandbyState state) {
    if (promoted.lineage().getPredecessorsCount() == 0) {
      listener.warn(
          "a promotion below feature level 5 cannot demote the old primary; stop that, and give the applications the new endpoints");
      return Steps.done();
    }
    return find(state.getPrimary(), state.getPrimaryEndpointsList())
        .thenCompose(old -> fence(promoted, old))
        .thenRun(() -> listener.tell("the old primary " + state.getPrimary() + " takes no writes"))
        .exceptionally(
            thrown -> {
              listener.warn(
                  "the old primary is not demoted ("
                      + Futures.causeOf(thrown).getMessage()
                      + "); keep the mirror running, which demotes it when it answers, or run ctl promote with --from when it is back");
              return null;
            });
  }

  private static CompletableFuture<Void> fence(Site promoted, Site old) {
    boolean isFenced =
        old.standing().isWhole() && old.lineage().getSuccessor().equals(promoted.name());
    if (isFenced) {
      return Steps.done();
    }
    if (!promoted.succeeds(old)) {
      throw new StandbyRefusal("it has been promoted later than this cluster");
    }
    // A mirror may be doing the same.
    return Steps.onFailure(
        old.nextWriter(false).thenCompose(writer -> Demotion.inFavourOf(promoted, old, writer)),
        failure -> failure.code() == Code.RESERVED,
        taken -> old.again().thenCompose(now -> fence(promoted, now)));
  }

  private CompletableFuture<Void> reopen(Site demoted) {
    Lineage lineage = demoted.lineage();
    if (lineage.getSuccessor().isEmpty()) {
      listener.warn(
          "the demotion named no successor, so no standby is asked; if one has been promoted, run ctl promote there again");
      return Demotion.undo(demoted, Optional.empty()).thenRun(this::tellOpen);
    }
    CompletableFuture<Site> successor =
        find(lineage.getSuccessor(), lineage.getSuccessorEndpointsList());
    return successor
        .handle((found, failure) -> Optional.ofNullable(failure))
        .thenCompose(
            silence ->
                silence.isPresent()
                    ? overrule(demoted, silence.get())
                    : Demotion.undo(demoted, Optional.of(successor.join())))
        .thenRun(this::tellOpen);
  }

  private void tellOpen() {
    listener.tell("the cluster takes writes again");
  }

  private CompletableFuture<Void> overrule(Site demoted, Throwable silence) {
    // SAFETY silent-successors-need-force: it may have been promoted, and take writes
    if (!force) {
      throw new StandbyRefusal(
          "the successor %s may have been promoted, and cannot be asked (%s); give --from with its address and login, or --force if it is lost",
          demoted.lineage().getSuccessor(), String.valueOf(Futures.causeOf(silence).getMessage()));
    }
    return Demotion.overrule(demoted, wallMillis.getAsLong());
  }

  private CompletableFuture<Site> find(String name, List<String> endpoints) {
    return Steps.done()
        .thenCompose(begun -> Site.of(other.apply(endpoints)))
        .thenApply(
            found -> {
              if (!found.name().equals(name)) {
                throw new StandbyRefusal("the cluster %s answers in its place", found.name());
              }
              return found;
            });
  }
}
