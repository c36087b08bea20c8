package io.flotilla.copies.mirror;

import io.flotilla.base.shard.Epochs;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.View;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.Gaps;
import io.flotilla.copies.Rewrites;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservedRow;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Brings a standby from one cut of its primary to the next, as one writer. One step at a time. */
final class Following {
  private final MirrorSetting setting;
  private final Standby standby;

  private Primary.Facts facts;
  private CompletableFuture<Primary.Facts> newerFacts;
  private long changes;

  Following(MirrorSetting setting, Standby standby, Primary.Facts facts) {
    this.setting = setting;
    this.standby = standby;
    this.facts = facts;
    this.newerFacts = CompletableFuture.completedFuture(facts);
  }

  /** Makes the first copy if need be, and then follows the feed. Ends only with a failure. */
  CompletableFuture<Void> run() {
    boolean isAtCut = standby.state().getPhase() == StandbyState.Phase.FOLLOWING;
    return (isAtCut ? Steps.done() : withView(this::copy))
        .thenCompose(
            copied ->
                Steps.repeat(
                    setting.loop(),
                    () -> Changes.orAtGap(follow(), this::closeGap).thenApply(closed -> true)));
  }

  /** Applies all changes that the primary has acknowledged before this call, as one interval. */
  CompletableFuture<Void> catchUp() {
    return Changes.upToNow(
            setting.loop(), setting.primary(), true, standby.state().getToken(), this::stageChanges)
        .thenCompose(this::commit);
  }

  /**
   * Compares all keys, and applies the differences as one interval. Until then, the standby keeps
   * the keys that it has.
   *
   * @param isLost which of the differences go into {@code lost}
   */
  CompletableFuture<Void> repair(LostList lost, Predicate<Differences.Difference> isLost) {
    return withView(view -> repair(view, lost, isLost));
  }

  private CompletableFuture<Void> repair(
      View view, LostList lost, Predicate<Differences.Difference> isLost) {
    setting.listener().copying(true);
    changes = 0;
    Function<List<Differences.Difference>, CompletableFuture<Void>> stage =
        found -> {
          found.stream().filter(isLost).forEach(lost::add);
          return stage(found.stream().map(Differences.Difference::repair).toList());
        };
    return standby
        .recover()
        .thenCompose(done -> differences(view).walk(setting.loop(), stage))
        .thenRun(lost::finish)
        .thenCompose(done -> commit(view.cut()));
  }

  private CompletableFuture<Void> closeGap(FlotillaException gap) {
    WatchToken reached = WatchToken.parse(standby.state().getToken());
    Function<View, CompletableFuture<Void>> repair =
        view -> {
          setting.listener().warn("the primary: " + gap.getMessage());
          return hasForked(gap, view.cut())
              .thenCompose(
                  isForked ->
                      repair(
                          view,
                          new LostList(setting, adviceAtFork()),
                          found -> isForked && mayBeUndone(found, reached)));
        };
    // A switch-over ends the feed with a gap too, and has then fenced this writer.
    return standby
        .record(standby.state())
        .thenCompose(held -> Primary.facts(setting))
        .thenAccept(fresh -> facts = fresh)
        .thenCompose(done -> withView(repair));
  }

  /** Whether the standby's side of a difference may be a write that the primary has lost. */
  private static boolean mayBeUndone(Differences.Difference found, WatchToken reached) {
    if (found.copy().isPresent()) {
      return !found.isOfServer();
    }
    KeyValue row = found.original().orElseThrow();
    // The standby may have had this key and deleted it, unless the key is newer than its last cut.
    // Its copy of a leased key ends by itself, because it learns of no renewal.
    return row.getLease() == 0 && reached.includes(row.getKey(), Rewrites.writtenVersion(row));
  }

  /** A promotion is no way out if the pair has got another primary meanwhile. */
  private String adviceAtFork() {
    Lineage now = facts.role().getLineage();
    return now.getSuccessor().isEmpty()
            && now.getPromotions() < Standby.lineageOf(standby.state()).getPromotions()
        ? "the primary has been put back or recovered by force, and may have lost writes that the standby has; either promote the standby, or"
        : "the primary has changed its role, and may lack writes that the standby has;";
  }

  /**
   * Eras differ or counters fall if the disks go back. Counters jump to a later epoch at a forced
   * recovery.
   */
  private CompletableFuture<Boolean> hasForked(FlotillaException gap, Cut now) {
    WatchToken token = WatchToken.parse(standby.state().getToken());
    long[] known = token.positions(now.cluster(), 0, now.shardCount());
    boolean isPlain =
        gap.code() == Code.TOO_OLD
            && !gap.isOfOtherHistory()
            && IntStream.range(0, known.length)
                .mapToLong(shard -> now.position(shard) - known[shard])
                .allMatch(since -> since >= 0 && since <= Epochs.CHANGES / 2);
    // The feed ends at its first gap, which says nothing about other shards or a later moment.
    return isPlain
        ? Primary.ask(Gaps.isUndone(setting.primary(), token))
        : CompletableFuture.completedFuture(true);
  }

  private CompletableFuture<Void> withView(Function<View, CompletableFuture<Void>> work) {
    return Primary.ask(setting.primary().view())
        .thenCompose(
            view -> {
              CompletableFuture<Void> worked = Steps.done().thenCompose(begun -> work.apply(view));
              return worked
                  .exceptionally(failure -> null)
                  .thenCompose(ended -> view.release())
                  .thenCompose(released -> worked);
            });
  }

  /** The standby is at no cut yet, so there is nothing to keep, and the keys need no staging. */
  private CompletableFuture<Void> copy(View view) {
    setting.listener().copying(false);
    StandbyState copying =
        at(view.cut()).toBuilder()
            .setPhase(StandbyState.Phase.COPYING)
            .clearToken()
            .clearCutMs()
            .build();
    Function<List<Differences.Difference>, CompletableFuture<Void>> write =
        found -> {
          changes += found.size();
          return standby.writer.write(found.stream().map(Differences.Difference::repair).toList());
        };
    return standby
        .record(copying)
        .thenCompose(done -> standby.raise(Promotion.floor(copying, setting.wallMillis())))
        .thenCompose(done -> differences(view).walk(setting.loop(), write))
        .thenCompose(done -> commit(view.cut()));
  }

  private Differences differences(View view) {
    return new Differences(view, setting.standby(), setting.listener().progress("keys"));
  }

  private CompletableFuture<Void> follow() {
    WatchToken token = WatchToken.parse(standby.state().getToken());
    FeedSpec spec = FeedSpec.all().from(token).every(setting.interval());
    return Primary.ask(setting.primary().feedWithLockKeys(spec))
        .thenCompose(
            feed -> {
              if (!feed.isDurable()) {
                setting
                    .listener()
                    .warn(
                        "the primary keeps no history on disk, so the mirror must read all keys after a pause or a restart; set feed.history-size");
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
      return stageChanges(batch.changes());
    }
    if (event instanceof FeedEvent.Resolved resolved) {
      refreshFacts();
      return commit(resolved.cut());
    }
    setting.listener().warn("the primary: " + ((FeedEvent.Delayed) event).reason());
    // A mirror whose primary is lost learns in this way that the standby was promoted.
    return standby.record(standby.state());
  }

  private CompletableFuture<Void> stageChanges(List<FeedChange> batch) {
    return stage(batch.stream().map(JsonLine.Change::of).map(JsonLine.Change::toRow).toList());
  }

  /** Adds rows to the open interval. */
  CompletableFuture<Void> stage(List<ReservedRow> rows) {
    changes += rows.size();
    return standby.stage(rows);
  }

  private CompletableFuture<Void> commit(Cut cut) {
    return standby
        .commit(at(cut))
        .thenRun(
            () -> {
              setting.listener().reached(cut, changes);
              changes = 0;
            });
  }

  /** The feed needs no controller, so an interval does not wait for one either. */
  private void refreshFacts() {
    if (newerFacts.isDone()) {
      facts = newerFacts.exceptionally(this::keepFacts).join();
      newerFacts = Primary.facts(setting);
    }
    if (facts.role().getPurpose() == Purpose.DEMOTED) {
      setting
          .listener()
          .warn(
              "the primary is demoted, so neither cluster takes writes; run ctl switch-over, or ctl promote --if-demoted at the primary");
    }
  }

  private Primary.Facts keepFacts(Throwable thrown) {
    if (setting.withUsers()) {
      Throwable reason =
          Primary.named(thrown).map(Throwable.class::cast).orElse(Futures.causeOf(thrown));
      setting.listener().warn("the users are not up to date: " + reason.getMessage());
    }
    return facts;
  }

  private StandbyState at(Cut cut) {
    StandbyState before = standby.state();
    long highest = Arrays.stream(cut.positions()).max().orElseThrow();
    return before.toBuilder()
        .setPhase(StandbyState.Phase.FOLLOWING)
        .setToken(cut.token().toString())
        .setCutMs(cut.time().toEpochMilli())
        .setHighestVersion(Math.max(highest, before.getHighestVersion()))
        .setHighestEpoch(Math.max(Primary.highestEpoch(facts.map()), before.getHighestEpoch()))
        .setUsers(facts.users().toByteString())
        .setLineage(Lineages.after(cut.cluster(), facts.role().getLineage()).toByteString())
        .clearPrimaryEndpoints()
        .addAllPrimaryEndpoints(Lineages.endpoints(facts.map()))
        .build();
  }
}
