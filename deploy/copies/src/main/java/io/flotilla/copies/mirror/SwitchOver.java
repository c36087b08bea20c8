package io.flotilla.copies.mirror;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.v1.ReservationResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Makes a primary and its standby change places. The primary is demoted before the standby gets its
 * last cut, so no write is lost, and the two never take writes at the same time. It can be repeated
 * after any step. One step at a time.
 */
public final class SwitchOver {
  /** A longer way is the work of a mirror, which outlasts outages. */
  private static final long BEHIND_CHANGES_MAX = 1_000_000;

  /** Writers wait for about one round of catching up, so rounds go on while they get shorter. */
  private static final long ROUND_NANOS_GOAL = 300_000_000;

  private static final long ROUND_NANOS_MAX = 10_000_000_000L;

  private static final String UNFINISHED =
      "; if neither cluster takes writes, ctl promote --if-demoted opens the primary again";

  private final MirrorSetting setting;

  private long lastRoundNanos = Long.MAX_VALUE;

  /** What a failure at this point leaves behind. */
  private String advice = "";

  public SwitchOver(MirrorSetting setting) {
    this.setting = setting;
  }

  /** Fails with a {@link StandbyRefusal} or a {@link FlotillaException}, which says what to do. */
  public CompletableFuture<Void> run() {
    return withSites(this::promote)
        .thenRun(
            () -> advice = "; the new primary takes writes, but the old one is not its standby yet")
        .thenCompose(done -> withSites(this::turn))
        .exceptionallyCompose(thrown -> CompletableFuture.failedFuture(advised(thrown)));
  }

  private CompletableFuture<Void> withSites(BiFunction<Site, Site, CompletableFuture<Void>> work) {
    CompletableFuture<Site> from = Primary.ask(Site.of(setting.primary()));
    CompletableFuture<Site> to = Site.of(setting.standby());
    return CompletableFuture.allOf(from, to)
        .thenCompose(seen -> work.apply(from.join(), to.join()));
  }

  private CompletableFuture<Void> promote(Site from, Site to) {
    Mirror.requireTwo(from.name(), to);
    advice = from.role() == Site.Role.DEMOTED ? UNFINISHED : "";
    if (to.succeeds(from)) {
      return Steps.done();
    }
    if (to.role() == Site.Role.PROMOTING && from.lineage().getSuccessor().equals(to.name())) {
      return Promotion.finish(to, true, setting.wallMillis());
    }
    check(from, to);
    String token = to.state().orElseThrow().getToken();
    if (token.isEmpty() || changesSince(token, from) > BEHIND_CHANGES_MAX) {
      throw farBehind();
    }
    return to.nextWriter(true)
        .thenCompose(writer -> Standby.take(setting.loop(), to, writer))
        .thenCompose(
            standby -> {
              check(from, standby.site);
              return standby
                  .recover()
                  .thenCompose(done -> standby.requireSpace())
                  .thenCompose(done -> Steps.repeat(setting.loop(), () -> getCloser(standby)))
                  .thenCompose(done -> Primary.ask(from.again()))
                  .thenCompose(now -> handOver(now, standby));
            });
  }

  private static void check(Site from, Site to) {
    if (!to.isStandbyOf(from)) {
      throw new StandbyRefusal(
          "the cluster %s is not a standby of %s; flotilla mirror makes an empty cluster one",
          to.name(), from.name());
    }
    to.requireRoles();
    Demotion.requirePossible(from);
    String successor = from.lineage().getSuccessor();
    // SAFETY one-successor-at-a-time: another standby of this primary may have been promoted
    if (!successor.isEmpty() && !successor.equals(to.name())) {
      throw new StandbyRefusal(
          "the primary has handed over to %s; run ctl switch-over to that cluster, or ctl promote --if-demoted at the primary",
          successor);
    }
    if (!to.standing().isWhole()) {
      throw Standby.lost();
    }
  }

  private static long changesSince(String token, Site from) {
    List<ReservationResponse> shards = from.standing().shards();
    return shards.stream().mapToLong(ReservationResponse::getCounter).sum()
        - Arrays.stream(WatchToken.parse(token).positions(from.name(), 0, shards.size())).sum();
  }

  /** Catches up once, and says whether another round is worth its time. */
  private CompletableFuture<Boolean> getCloser(Standby standby) {
    long began = setting.loop().nanoTime();
    return catchUp(standby)
        .thenApply(
            done -> {
              long nanos = setting.loop().nanoTime() - began;
              boolean gains = nanos < lastRoundNanos - lastRoundNanos / 10;
              lastRoundNanos = nanos;
              if (!gains && nanos > ROUND_NANOS_MAX) {
                throw farBehind();
              }
              return gains && nanos > ROUND_NANOS_GOAL;
            });
  }

  private CompletableFuture<Void> catchUp(Standby standby) {
    return Changes.orAtGap(
        Primary.facts(setting)
            .thenCompose(facts -> new Following(setting, standby, facts).catchUp()),
        gap -> CompletableFuture.failedFuture(farBehind()));
  }

  private CompletableFuture<Void> handOver(Site from, Standby standby) {
    check(from, standby.site);
    // If the standby is still ours after the look, no newer switch-over is fenced at the primary.
    return standby
        .record(standby.state())
        .thenCompose(done -> from.nextWriter(true))
        .thenCompose(
            writer ->
                whileWritersWait(from, writer, standby)
                    .exceptionallyCompose(thrown -> giveUp(from, writer, thrown)));
  }

  private CompletableFuture<Void> whileWritersWait(
      Site from, ReservedWriter writer, Standby standby) {
    long began = setting.loop().nanoTime();
    return Primary.ask(Demotion.inFavourOf(standby.site, from, writer))
        .thenCompose(done -> catchUp(standby))
        .thenCompose(done -> Promotion.open(standby, standby.state(), setting.listener()))
        .thenRun(
            () ->
                setting
                    .listener()
                    .tell(
                        String.format(
                            Locale.ROOT,
                            "%s is the primary; writes paused for %.1f s",
                            standby.site.name(),
                            (setting.loop().nanoTime() - began) / 1e9)));
  }

  /** Opens the primary again, unless somebody else has demoted it or is at work now. */
  private CompletableFuture<Void> giveUp(Site from, ReservedWriter writer, Throwable thrown) {
    advice = UNFINISHED;
    boolean isFenced =
        Primary.reasonOf(thrown).filter(known -> known.code() == Code.RESERVED).isPresent();
    CompletableFuture<Void> undone =
        withSites(
            (now, standby) -> {
              boolean isOurs =
                  from.role() == Site.Role.PRIMARY && now.standing().writer() == writer.id();
              // A mirror fences a slow command too, but would not end the switch.
              boolean hasRival = isFenced && standby.standing().hasBriefWriter();
              return isOurs && !hasRival
                  ? Demotion.undo(now, Optional.of(standby))
                  : CompletableFuture.failedFuture(thrown);
            });
    return undone
        .thenRun(() -> advice = "; the primary takes writes again")
        .exceptionally(failure -> null)
        .thenCompose(ended -> CompletableFuture.failedFuture(thrown));
  }

  private CompletableFuture<Void> turn(Site old, Site successor) {
    if (old.isStandbyOf(successor)) {
      return Steps.done();
    }
    if (!successor.succeeds(old)) {
      throw new StandbyRefusal("another command has changed the roles of the clusters meanwhile");
    }
    return old.nextWriter(true)
        .thenCompose(writer -> WayBack.run(setting.turned(), successor, old, writer))
        .thenCompose(Standby::handToMirror)
        .thenRun(() -> setting.listener().tell(old.name() + " is its standby"));
  }

  private Throwable advised(Throwable thrown) {
    Throwable cause = Futures.causeOf(thrown);
    Optional<FlotillaException> failure = Primary.named(thrown);
    if (failure.isPresent()) {
      return new FlotillaException(failure.get().code(), failure.get().getMessage() + advice);
    }
    return cause instanceof StandbyRefusal
        ? new StandbyRefusal("%s", cause.getMessage() + advice)
        : cause;
  }

  private static StandbyRefusal farBehind() {
    return new StandbyRefusal(
        "the standby is too far behind; let flotilla mirror catch up, and run ctl switch-over again");
  }
}
