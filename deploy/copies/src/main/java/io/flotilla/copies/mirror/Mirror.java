package io.flotilla.copies.mirror;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.reserve.Standing;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.ReservationResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Keeps one cluster of a pair at the newest cut of the other, whichever is the primary. It keeps no
 * state that it could not read from the clusters again. After any failure it starts anew as another
 * writer, which fences its own calls in flight. One step at a time.
 */
public final class Mirror {
  private static final long RETRY_NANOS = 1_000_000_000;

  /**
   * A command that has recorded nothing in the standby for this long is taken to be dead. One that
   * lives may wait a deadline for its cut, and then need a round of catching up.
   */
  private static final long COMMAND_IDLE_NANOS = 30_000_000_000L;

  private MirrorSetting setting;

  /** The newest writer that this mirror has tried to be in its direction; 0 before its first. */
  private long writer;

  private boolean hasStarted;

  /** Whether one cluster has replaced the other, which this mirror must fence when it returns. */
  private boolean hasSeenSuccessor;

  private ReservationResponse commandsState = ReservationResponse.getDefaultInstance();
  private long commandsStateNanos;

  public Mirror(MirrorSetting setting) {
    this.setting = setting;
  }

  /**
   * Runs until it fails, with a {@link StandbyRefusal} or a {@link FlotillaException}. Once both
   * clusters have answered, or one that has replaced a primary, it outlasts their outages.
   */
  public CompletableFuture<Void> run() {
    return Steps.repeat(
        setting.loop(),
        () ->
            Site.of(setting.standby())
                .thenCompose(this::attempt)
                .exceptionallyCompose(this::pauseOrFail)
                .thenApply(ended -> true));
  }

  private CompletableFuture<Void> attempt(Site target) {
    if (isHeldByCommand(target)) {
      return pause();
    }
    return switch (target.role()) {
      case STANDBY -> follow(target);
      case PROMOTING -> Promotion.finish(target, false, setting.wallMillis());
      case PRIMARY, DEMOTED -> findDirection(target);
      case RESTORING ->
          throw new StandbyRefusal(
              "the cluster at --endpoints is being restored, and cannot become a standby");
    };
  }

  private boolean isHeldByCommand(Site target) {
    Standing seen = target.standing();
    long finished = target.state().map(StandbyState::getFinishedWriter).orElse(0L);
    if (seen.purpose().isEmpty() || !seen.hasBriefWriter() || seen.writer() == finished) {
      return false;
    }
    ReservationResponse state =
        ReservationResponse.newBuilder().setWriter(seen.writer()).setMemo(seen.memo()).build();
    if (!state.equals(commandsState)) {
      commandsState = state;
      commandsStateNanos = setting.loop().nanoTime();
    }
    return setting.loop().nanoTime() - commandsStateNanos < COMMAND_IDLE_NANOS;
  }

  /** A login that is no admin of the primary is enough to begin a standby, but for nothing else. */
  private CompletableFuture<Void> findDirection(Site target) {
    CompletableFuture<Optional<Site>> source = Site.of(setting.primary()).thenApply(Optional::of);
    return Primary.ask(Steps.orElse(source, Code.PERMISSION_DENIED, Optional.empty()))
        .thenCompose(
            found -> {
              if (found.isEmpty() && target.promotion().isPresent()) {
                throw promoted(
                    "; only an admin of the old primary can demote that and mirror to it");
              }
              return found.map(site -> findDirection(site, target)).orElseGet(() -> follow(target));
            });
  }

  private CompletableFuture<Void> findDirection(Site source, Site target) {
    if (source.succeeds(target)) {
      return becomeWriter(target)
          .thenCompose(next -> WayBack.run(setting, source, target, next))
          .thenAccept(standby -> {});
    }
    boolean isTakingOver =
        source.role() == Site.Role.PROMOTING
            && source.state().orElseThrow().getPrimary().equals(target.name());
    if (target.succeeds(source) || source.isStandbyOf(target) || isTakingOver) {
      setting = setting.turned();
      writer = 0;
      setting.listener().tell("the mirror now runs from " + target.name() + " to " + source.name());
      return Steps.done();
    }
    // The two looks were not at one moment, and the first may be long ago.
    return target
        .again()
        .thenCompose(
            now ->
                now.standing().writer() == target.standing().writer() ? follow(now) : Steps.done());
  }

  private CompletableFuture<Void> follow(Site target) {
    checkStandby(target);
    return Primary.cut(setting.primary())
        .thenApply(cut -> checkPair(target, cut.cluster()))
        .thenCompose(
            name -> Primary.facts(setting).thenCompose(facts -> follow(target, name, facts)));
  }

  private CompletableFuture<Void> follow(Site target, String name, Primary.Facts facts) {
    return (hasStarted ? Steps.done() : warnUnlessAdmin())
        .thenCompose(done -> becomeWriter(target))
        .thenCompose(next -> Standby.take(setting.loop(), target, next))
        .thenCompose(
            standby -> {
              // A promotion may have been recorded since the look.
              if (standby.site.role() != Site.Role.STANDBY) {
                return Steps.done();
              }
              return begin(standby, checkPair(standby.site, name))
                  .thenCompose(done -> new Following(setting, standby, facts).run());
            });
  }

  private CompletableFuture<Void> warnUnlessAdmin() {
    return Steps.onFailure(
        Primary.ask(Primary.usersForAdmin(setting.primary())).thenAccept(allowed -> {}),
        FlotillaException::isDenial,
        denied -> {
          setting
              .listener()
              .warn(
                  "the mirror is no admin of the primary, so it can neither demote it after a promotion nor turn round");
          return Steps.done();
        });
  }

  private CompletableFuture<ReservedWriter> becomeWriter(Site target) {
    return target
        .nextWriter(false)
        .thenApply(
            next -> {
              writer = next.id();
              hasStarted = true;
              return next;
            });
  }

  private void checkStandby(Site target) {
    Standing seen = target.standing();
    if (target.role() == Site.Role.DEMOTED) {
      throw new StandbyRefusal(
          "the cluster %s is demoted, and can follow only its successor, with the login of an admin",
          target.name());
    }
    // SAFETY promoted-stays-promoted: the mirror would undo what applications have written
    if (target.promotion().isPresent()) {
      throw promoted("");
    }
    boolean hadAllShards = target.state().filter(known -> !known.getToken().isEmpty()).isPresent();
    if (seen.isRecovered() || (hadAllShards && !seen.isWhole())) {
      throw Standby.lost();
    }
    if (writer != 0 && seen.writer() > writer && !seen.hasBriefWriter()) {
      throw new StandbyRefusal("another mirror has taken the standby over");
    }
  }

  private static String checkPair(Site target, String name) {
    requireTwo(name, target);
    String followed = target.state().map(StandbyState::getPrimary).orElse(name);
    if (!followed.equals(name)) {
      throw new StandbyRefusal("the standby follows the cluster %s, not %s", followed, name);
    }
    if (target.role() == Site.Role.PRIMARY && target.standing().rows() > 0) {
      throw holdsData();
    }
    return name;
  }

  static void requireTwo(String primary, Site standby) {
    if (primary.equals(standby.name())) {
      throw new FlotillaException(
          Code.INVALID_ARGUMENT, "--endpoints and --from name the same cluster, " + primary);
    }
  }

  private static CompletableFuture<Void> begin(Standby standby, String name) {
    if (standby.site.state().isPresent()) {
      return standby.recover();
    }
    // An application has written between the look and the reservation.
    if (standby.site.standing().rows() > 0) {
      return standby
          .writer
          .release(0)
          .thenCompose(done -> CompletableFuture.failedFuture(holdsData()));
    }
    return standby.record(StandbyState.newBuilder().setPrimary(name).build());
  }

  private CompletableFuture<Void> pauseOrFail(Throwable thrown) {
    FlotillaException failure =
        Primary.named(thrown).orElseThrow(() -> new CompletionException(Futures.causeOf(thrown)));
    // The next look shows who has taken the standby over.
    if (failure.code() == Code.RESERVED) {
      return pause();
    }
    if (failure.isDenial() || failure.code() == Code.INVALID_ARGUMENT) {
      throw failure;
    }
    boolean isOfPrimary = Futures.causeOf(thrown) instanceof Primary.Failure;
    return (hasStarted || hasSeenSuccessor
            ? Steps.done()
            : lookForSuccessor(isOfPrimary ? setting.standby() : setting.primary()))
        .thenCompose(
            looked -> {
              if (!hasStarted && !hasSeenSuccessor) {
                throw failure;
              }
              setting.listener().warn(String.valueOf(failure.getMessage()));
              return pause();
            });
  }

  private CompletableFuture<Void> lookForSuccessor(FlotillaClient other) {
    return Site.of(other)
        .thenApply(
            site -> site.role() == Site.Role.PRIMARY && site.lineage().getPredecessorsCount() > 0)
        .exceptionally(silent -> false)
        .thenAccept(isSuccessor -> hasSeenSuccessor = isSuccessor);
  }

  private CompletableFuture<Void> pause() {
    CompletableFuture<Void> paused = new CompletableFuture<>();
    EventLoop loop = setting.loop();
    loop.execute(() -> loop.schedule(RETRY_NANOS, () -> paused.complete(null)));
    return paused;
  }

  private static StandbyRefusal promoted(String advice) {
    return new StandbyRefusal(
        "the standby has been promoted, and follows no primary any more%s", advice);
  }

  private static StandbyRefusal holdsData() {
    return new StandbyRefusal(
        "the cluster at --endpoints holds data; a standby starts as an empty cluster");
  }
}
