package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.reserve.Reservations;
import io.flotilla.client.reserve.Standing;
import io.flotilla.client.reserve.VersionFloor;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;

/**
 * Makes a standby a cluster of its own, at the last cut that a mirror has recorded. It needs
 * neither the primary nor the mirror, and can be repeated after any step. One step at a time.
 */
public final class Promotion {
  /**
   * The moment of the primary that a promoted standby began with.
   *
   * @param token the primary's positions at that moment
   */
  public record Reached(Instant time, WatchToken token) {}

  private final FlotillaClient client;
  private final Reservations reservations;
  private final EventLoop loop;
  private final LongSupplier wallMillis;
  private final boolean force;

  /** With {@code force}, it also promotes a standby whose keys are no moment of the primary. */
  public Promotion(FlotillaClient standby, EventLoop loop, LongSupplier wallMillis, boolean force) {
    this.client = standby;
    this.reservations = standby.reservations();
    this.loop = loop;
    this.wallMillis = wallMillis;
    this.force = force;
  }

  /** The answer is empty if the standby was promoted by force, and so is at no moment. */
  public CompletableFuture<Optional<Reached>> run() {
    return reservations
        .look()
        .thenCompose(
            seen -> {
              // A refusal comes before the reservation, so that it leaves the mirror running.
              StandbyState state = check(seen);
              return reservations
                  .next(seen)
                  .thenCompose(
                      writer ->
                          isPromoted(state)
                              ? writer
                                  .releaseRest(floor(state, wallMillis))
                                  .thenApply(done -> state)
                              : Standby.take(loop, reservations, writer)
                                  .thenCompose(standby -> promote(standby, seen.isWhole())));
            })
        .thenApply(Promotion::reached);
  }

  private StandbyState check(Standing seen) {
    Optional<StandbyState> found = Standby.stateOf(seen.memo());
    if (!seen.purpose().map(Purpose.STANDBY::equals).orElse(found.isPresent())) {
      throw new StandbyRefusal("this cluster is not a standby");
    }
    StandbyState state = found.orElse(StandbyState.getDefaultInstance());
    if (force || isPromoted(state)) {
      return state;
    }
    // SAFETY no-promotion-during-a-copy: the keys are no moment of the primary
    if (state.getPhase() == StandbyState.Phase.COPYING) {
      throw new StandbyRefusal(
          "the standby is in the middle of a full copy, so its keys are no moment of the primary;"
              + " wait for the mirror, restore a backup, or give --force to keep what it has");
    }
    if (!seen.isWhole()) {
      throw new StandbyRefusal(
          "the standby has lost shards of its own; give --force to keep what it has");
    }
    return state;
  }

  private CompletableFuture<StandbyState> promote(Standby standby, boolean isWhole) {
    StandbyState state = check(standby.taken);
    StandbyState.Builder promoted =
        state.toBuilder().setPhase(StandbyState.Phase.PROMOTED).clearStaged().clearUsers();
    CompletableFuture<Void> finished = state.getStaged() > 0 ? standby.recover() : Steps.done();
    return finished
        .handle((done, failure) -> isIntact(Optional.ofNullable(failure)) && isWhole)
        .thenAccept(
            isMoment -> {
              if (!isMoment) {
                promoted.clearToken().clearCutMs();
              }
            })
        .thenCompose(done -> restoreUsers(state.getUsers()))
        .thenCompose(done -> standby.record(promoted.build()))
        .thenCompose(done -> standby.writer.release(floor(state, wallMillis)))
        .thenApply(done -> promoted.build());
  }

  /** Only force gets past a staged interval that the standby has lost. */
  private boolean isIntact(Optional<Throwable> failure) {
    Optional<Throwable> cause = failure.map(Futures::causeOf);
    if (cause.isPresent() && !(force && cause.get() instanceof StandbyRefusal)) {
      throw new CompletionException(cause.get());
    }
    return cause.isEmpty();
  }

  private CompletableFuture<?> restoreUsers(ByteString saved) {
    try {
      UserList users = UserList.parseFrom(saved);
      return users.getUsersCount() == 0
          ? Steps.done()
          : client.admin().changeUser(UserChange.newBuilder().setRestore(users).build());
    } catch (InvalidProtocolBufferException damaged) {
      throw Standby.lost();
    }
  }

  static long floor(StandbyState state, LongSupplier wallMillis) {
    return VersionFloor.above(
        state.getHighestVersion(), state.getHighestEpoch(), wallMillis.getAsLong());
  }

  private static boolean isPromoted(StandbyState state) {
    return state.getPhase() == StandbyState.Phase.PROMOTED;
  }

  private static Optional<Reached> reached(StandbyState state) {
    return state.getToken().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Reached(
                Instant.ofEpochMilli(state.getCutMs()), WatchToken.parse(state.getToken())));
  }
}
