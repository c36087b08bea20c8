package io.flotilla.copies.mirror;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.reserve.Reservations;
import io.flotilla.client.reserve.Standing;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.UserList;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Keeps a standby at the newest cut of its primary. It keeps no state that it could not read from
 * the standby again. After any failure it starts anew as another writer, which fences its own calls
 * in flight. One step at a time.
 */
public final class Mirror {
  private static final long RETRY_NANOS = 1_000_000_000;

  private final MirrorSetting setting;
  private final Primary primary;
  private final Reservations reservations;

  /** The newest writer that this mirror has tried to be; 0 before its first. */
  private long writer;

  private boolean hasGap;

  public Mirror(MirrorSetting setting) {
    this.setting = setting;
    this.primary = new Primary(setting.primary(), setting.withUsers());
    this.reservations = setting.standby().reservations();
  }

  /**
   * Runs until it fails, with a {@link StandbyRefusal} or a {@link FlotillaException}. Once both
   * clusters have answered, it outlasts their outages.
   */
  public CompletableFuture<Void> run() {
    return Steps.repeat(
        setting.loop(),
        () -> attempt().exceptionallyCompose(this::pauseOrFail).thenApply(paused -> true));
  }

  private CompletableFuture<Void> attempt() {
    return reservations
        .look()
        .thenCompose(
            seen -> {
              checkStandby(seen);
              return primary
                  .cut()
                  .thenCombine(
                      setting.standby().admin().status(),
                      (cut, status) -> checkPair(seen, cut.cluster(), status.getCluster()))
                  .thenCompose(name -> facts().thenCompose(facts -> follow(seen, name, facts)));
            });
  }

  private void checkStandby(Standing seen) {
    if (seen.purpose().equals(Optional.of(Purpose.RESTORE))) {
      throw new StandbyRefusal(
          "the cluster at --endpoints is being restored, and cannot become a standby");
    }
    Optional<StandbyState> state = Standby.stateOf(seen.memo());
    checkNotPromoted(state);
    boolean hadAllShards = state.filter(known -> !known.getToken().isEmpty()).isPresent();
    if (seen.isRecovered() || (hadAllShards && !seen.isWhole())) {
      throw Standby.lost();
    }
    if (writer != 0 && seen.writer() > writer) {
      throw takenOver();
    }
  }

  private static void checkNotPromoted(Optional<StandbyState> state) {
    // SAFETY promoted-stays-promoted: the mirror would undo what applications have written
    if (state.filter(known -> known.getPhase() == StandbyState.Phase.PROMOTED).isPresent()) {
      throw new StandbyRefusal("the standby has been promoted, and follows no primary any more");
    }
  }

  private static String checkPair(Standing seen, String primaryName, String standbyName) {
    if (primaryName.equals(standbyName)) {
      throw new FlotillaException(
          Code.INVALID_ARGUMENT, "--endpoints and --from name the same cluster, " + primaryName);
    }
    Optional<StandbyState> state = Standby.stateOf(seen.memo());
    checkPrimary(state, primaryName);
    if (seen.purpose().isEmpty() && seen.rows() > 0) {
      throw holdsData();
    }
    return primaryName;
  }

  private static void checkPrimary(Optional<StandbyState> state, String name) {
    String followed = state.map(StandbyState::getPrimary).orElse(name);
    if (!followed.equals(name)) {
      throw new StandbyRefusal("the standby follows the cluster " + followed + ", not " + name);
    }
  }

  /** Without users of its own, the standby would show all keys to everyone with a certificate. */
  private CompletableFuture<Primary.Facts> facts() {
    return primary
        .facts()
        .thenCompose(
            facts ->
                facts.users().getUsersCount() == 0
                    ? CompletableFuture.completedFuture(facts)
                    : setting
                        .standby()
                        .admin()
                        .users()
                        .handle((own, failure) -> requireUsers(own, failure))
                        .thenApply(checked -> facts));
  }

  private static boolean requireUsers(UserList own, Throwable failure) {
    boolean isPlaintext =
        failure != null
            && Futures.causeOf(failure) instanceof FlotillaException known
            && known.code() == Code.INVALID_ARGUMENT;
    if (failure != null && !isPlaintext) {
      throw new CompletionException(Futures.causeOf(failure));
    }
    if (isPlaintext || own.getUsersCount() == 0) {
      throw new StandbyRefusal(
          "the primary has users and the standby has none; add an admin to the standby, or give --no-users");
    }
    return true;
  }

  private CompletableFuture<Void> follow(Standing seen, String name, Primary.Facts facts) {
    return reservations
        .next(seen)
        .thenCompose(
            next -> {
              writer = next.id();
              return Standby.take(setting.loop(), reservations, next);
            })
        .thenCompose(
            standby -> {
              checkNotPromoted(standby.state());
              checkPrimary(standby.state(), name);
              Following following = new Following(setting, this::facts, standby, facts);
              return begin(standby, name)
                  .thenCompose(done -> following.catchUp(hasGap))
                  .thenRun(() -> hasGap = false)
                  .thenCompose(done -> following.follow());
            });
  }

  private static CompletableFuture<Void> begin(Standby standby, String name) {
    if (standby.state().isPresent()) {
      return standby.recover();
    }
    // An application has written between the look and the reservation.
    if (standby.taken.rows() > 0) {
      return standby
          .writer
          .release(0)
          .thenCompose(done -> CompletableFuture.failedFuture(holdsData()));
    }
    return standby.record(StandbyState.newBuilder().setPrimary(name).build());
  }

  private CompletableFuture<Void> pauseOrFail(Throwable thrown) {
    Throwable cause = Futures.causeOf(thrown);
    boolean isOfPrimary = cause instanceof Primary.Failure;
    Throwable reason = cause instanceof Primary.Failure marked ? marked.reason : cause;
    if (!(reason instanceof FlotillaException failure)) {
      return CompletableFuture.failedFuture(cause);
    }
    if (failure.code() == Code.RESERVED) {
      return reservations
          .look()
          .handle((seen, unknown) -> seen != null && seen.isRecovered())
          .thenCompose(
              isLost -> CompletableFuture.failedFuture(isLost ? Standby.lost() : takenOver()));
    }
    String problem = (isOfPrimary ? "the primary: " : "the standby: ") + failure.getMessage();
    if (writer == 0 || failure.isDenial() || failure.code() == Code.INVALID_ARGUMENT) {
      return CompletableFuture.failedFuture(new FlotillaException(failure.code(), problem));
    }
    hasGap |= failure.code() == Code.TOO_OLD || failure.code() == Code.FUTURE_VERSION;
    setting.listener().warn(problem);
    CompletableFuture<Void> paused = new CompletableFuture<>();
    EventLoop loop = setting.loop();
    loop.execute(() -> loop.schedule(RETRY_NANOS, () -> paused.complete(null)));
    return paused;
  }

  private static StandbyRefusal takenOver() {
    return new StandbyRefusal("another mirror or a promotion has taken the standby over");
  }

  private static StandbyRefusal holdsData() {
    return new StandbyRefusal(
        "the cluster at --endpoints holds data; a standby starts as an empty cluster");
  }
}
