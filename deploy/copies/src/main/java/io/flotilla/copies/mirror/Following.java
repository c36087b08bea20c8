package io.flotilla.copies.mirror;

import io.flotilla.client.View;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.internal.v1.StandbyState;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Copies the primary if need be, and then follows its feed, as one writer. One step at a time. */
final class Following {
  private final MirrorSetting setting;
  private final Supplier<CompletableFuture<Primary.Facts>> askFacts;
  private final Standby standby;
  private Primary.Facts facts;
  private CompletableFuture<Primary.Facts> newerFacts;
  private long changes;

  Following(
      MirrorSetting setting,
      Supplier<CompletableFuture<Primary.Facts>> askFacts,
      Standby standby,
      Primary.Facts facts) {
    this.setting = setting;
    this.askFacts = askFacts;
    this.standby = standby;
    this.facts = facts;
    this.newerFacts = CompletableFuture.completedFuture(facts);
  }

  /** Brings the standby to a cut from which the feed can continue. */
  CompletableFuture<Void> catchUp(boolean hasGap) {
    if (!hasGap && state().getPhase() == StandbyState.Phase.FOLLOWING) {
      return Steps.done();
    }
    // The view comes first, so a standby whose primary is lost during a gap stays promotable.
    return Primary.ask(setting.primary().view())
        .thenCompose(
            view -> {
              CompletableFuture<Void> copied = copy(view);
              return copied
                  .exceptionally(failure -> null)
                  .thenCompose(ended -> view.release())
                  .thenCompose(released -> copied);
            });
  }

  private CompletableFuture<Void> copy(View view) {
    setting.listener().copying(state().getPhase() == StandbyState.Phase.FOLLOWING);
    StandbyState reached = at(view.cut());
    StandbyState copying =
        reached.toBuilder().setPhase(StandbyState.Phase.COPYING).clearToken().clearCutMs().build();
    FullCopy copy = new FullCopy(setting.loop(), view, setting.standby(), standby.writer);
    long floor = Promotion.floor(reached, setting.wallMillis());
    // The record comes first, or a promotion would open keys of two moments.
    return standby
        .record(copying)
        .thenCompose(done -> setting.standby().reservations().look())
        .thenCompose(now -> copy.run(Math.max(floor, now.highestVersion())))
        .thenCompose(
            rows ->
                standby
                    .record(reached)
                    .thenRun(() -> setting.listener().reached(view.cut(), rows)));
  }

  /** Ends only with a failure. */
  CompletableFuture<Void> follow() {
    FeedSpec spec =
        FeedSpec.all().from(WatchToken.parse(state().getToken())).every(setting.interval());
    return Primary.ask(setting.primary().feedWithLockKeys(spec))
        .thenCompose(
            feed -> {
              if (!feed.isDurable()) {
                setting
                    .listener()
                    .warn(
                        "the primary keeps no history on disk, so a pause or a restart causes a full copy; set feed.history-size");
              }
              return Steps.repeat(
                      setting.loop(),
                      () ->
                          Primary.ask(feed.next()).thenCompose(this::take).thenApply(done -> true))
                  .whenComplete((never, failure) -> feed.close());
            });
  }

  private CompletableFuture<Void> take(FeedEvent event) {
    if (event instanceof FeedEvent.Changes batch) {
      changes += batch.changes().size();
      return standby.stage(
          batch.changes().stream().map(JsonLine.Change::of).map(JsonLine.Change::toRow).toList());
    }
    if (event instanceof FeedEvent.Resolved resolved) {
      refreshFacts();
      return standby
          .commit(at(resolved.cut()))
          .thenRun(
              () -> {
                setting.listener().reached(resolved.cut(), changes);
                changes = 0;
              });
    }
    setting.listener().warn("the primary: " + ((FeedEvent.Delayed) event).reason());
    // A mirror whose primary is lost learns in this way that the standby was promoted.
    return standby.record(state());
  }

  /** The feed needs no controller, so an interval does not wait for one either. */
  private void refreshFacts() {
    if (newerFacts.isDone()) {
      facts = newerFacts.exceptionally(this::keepFacts).join();
      newerFacts = askFacts.get();
    }
  }

  private Primary.Facts keepFacts(Throwable thrown) {
    Throwable cause = Futures.causeOf(thrown);
    Throwable reason = cause instanceof Primary.Failure marked ? marked.reason : cause;
    if (setting.withUsers()) {
      setting.listener().warn("the users are not up to date: " + reason.getMessage());
    }
    return facts;
  }

  private StandbyState at(Cut cut) {
    long highest = Arrays.stream(cut.positions()).max().orElseThrow();
    return state().toBuilder()
        .setPhase(StandbyState.Phase.FOLLOWING)
        .setToken(cut.token().toString())
        .setCutMs(cut.time().toEpochMilli())
        .setHighestVersion(Math.max(highest, state().getHighestVersion()))
        .setHighestEpoch(Math.max(facts.highestEpoch(), state().getHighestEpoch()))
        .setUsers(facts.users().toByteString())
        .build();
  }

  private StandbyState state() {
    return standby.state().orElseThrow();
  }
}
