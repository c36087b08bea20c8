package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.View;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.Rewrites;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.line.LostLine;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservedRow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Brings a standby from one cut of its primary to the next, as one writer. */
final class Following {
  private static final long NOTE_NANOS = 10_000_000_000L;

  private final MirrorSetting setting;
  private final Link primary;
  private final Standby standby;
  private PrimaryFacts facts;
  private Optional<PrimaryFacts.Question> newerFacts = Optional.empty();
  private long changes;

  private boolean isMirror;

  /** When the primary gets the next note of its standby. */
  private long noteNanos;

  Following(MirrorSetting setting, Standby standby, PrimaryFacts facts) {
    this.setting = setting;
    this.primary = setting.source();
    this.standby = standby;
    this.facts = facts;
  }

  /** Makes the first copy if need be, and then follows the feed. Ends only with a failure. */
  void run() {
    isMirror = true;
    noteNanos = setting.seams().nanoTime();
    if (standby.state().hasProgress()) {
      resume(standby.state().getProgress());
    }
    if (isCopying()) {
      primary.withView(this::copy);
    }
    while (true) {
      Link.gapOf(this::follow).ifPresent(this::closeGap);
    }
  }

  /** Applies all changes that the primary has acknowledged before this call, as one interval. */
  void catchUp() {
    commit(primary.changesSince(standby.state().getToken(), batch -> stage(rows(batch))));
  }

  /** The same across a gap. It refuses if the primary has lost writes that the standby has. */
  void catchUpOrCompare() {
    Link.gapOf(this::catchUp).ifPresent(this::closeGap);
  }

  /**
   * Compares all keys, and applies the differences as one interval. Until then, the standby keeps
   * the keys that it has.
   *
   * @param isLost which of the differences go into {@code lost}
   */
  void repair(View view, LostList lost, Predicate<Differences.Difference> isLost) {
    beginToCompare();
    // No progress is kept, because a list of lost writes must be whole.
    Differences differences = new Differences(setting, view, ByteString.EMPTY);
    while (differences.hasMore()) {
      List<Differences.Difference> found = differences.next();
      lost.addUndone(found.stream().filter(isLost));
      stage(found.stream().map(Differences.Difference::repair).toList());
      note();
    }
    lost.finish(standby);
    commit(view.cut());
  }

  private void beginToCompare() {
    setting.listener().copying(true);
    changes = 0;
    standby.recover();
  }

  /** Stores the differences above a key, and records how far that has come. */
  private void transfer(View view, Cut since, ByteString after) {
    Differences differences = new Differences(setting, view, after);
    // The next batch is read while one is written.
    CompletableFuture<?> stored = CompletableFuture.completedFuture(true);
    while (differences.hasMore()) {
      ByteString lastKey = differences.lastKey();
      List<Differences.Difference> found = differences.next();
      setting.target().await(stored);
      if (!lastKey.isEmpty()) {
        standby.keepProgress(since.token().toString(), lastKey);
      }
      stored = store(found.stream().map(Differences.Difference::repair).toList());
      note();
    }
    setting.target().await(stored);
  }

  /** Before its first cut, the standby has nothing to keep, and the keys need no staging. */
  private CompletableFuture<?> store(List<ReservedRow> rows) {
    if (isCopying()) {
      changes += rows.size();
      return standby.writer.write(rows);
    }
    stage(rows);
    return CompletableFuture.completedFuture(true);
  }

  /**
   * Goes on with a transfer. Its parts are of different moments, and the changes since the first
   * make them one. They are also read first, so that nothing is read in vain if the primary lacks
   * them.
   */
  private void resume(StandbyState.Progress progress) {
    Consumer<List<FeedChange>> sink = batch -> setting.target().await(store(rows(batch)));
    List<Cut> since = new ArrayList<>();
    if (Link.gapOf(() -> since.add(primary.changesSince(progress.getToken(), sink))).isPresent()) {
      standby.recover();
      return;
    }
    setting.listener().tell("continuing with the keys that have not been read yet");
    primary.withView(view -> transfer(view, since.get(0), progress.getLastKey()));
    // SAFETY resumed-transfers-end-with-the-changes: the keys would be of two moments
    commit(primary.changesSince(since.get(0).token().toString(), sink));
  }

  private boolean isCopying() {
    return standby.state().getPhase() == StandbyState.Phase.COPYING;
  }

  private void closeGap(FlotillaException gap) {
    WatchToken reached = WatchToken.parse(standby.state().getToken());
    // A switch-over ends the feed with a gap too, and has then fenced this writer.
    standby.record(standby.state());
    facts = PrimaryFacts.of(setting);
    primary.withView(
        view -> {
          setting.listener().warn(String.valueOf(gap.getMessage()));
          boolean isForked =
              gap.code() != Code.TOO_OLD
                  || gap.isOfOtherHistory()
                  || Forks.hasForked(primary, reached, view.cut());
          if (!isForked) {
            beginToCompare();
            transfer(view, view.cut(), ByteString.EMPTY);
            commit(view.cut());
          } else if (isMirror) {
            repair(view, listAtFork(), found -> mayBeUndone(found, reached));
          } else {
            throw new StandbyRefusal("the primary has gone back");
          }
        });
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

  /** Only a permission that was given after the last cut counts, because nobody expects a fork. */
  private LostList listAtFork() {
    StandbyState state = standby.state();
    Instant cut = Instant.ofEpochMilli(state.getCutMs());
    LostLine.Header header =
        new LostLine.Header(standby.site.name(), state.getPrimary(), cut, /* mayBeOlder= */ false);
    return new LostList(
        setting,
        header,
        writes -> Conflicts.unknown(writes, cut),
        state.getFollowedWith(),
        adviceAtFork());
  }

  /** A promotion is no way out if the pair has got another primary meanwhile. */
  private String adviceAtFork() {
    Lineage now = facts.role().getLineage();
    return now.getSuccessor().isEmpty()
            && now.getPromotions() < Standby.lineageOf(standby.state()).getPromotions()
        ? "the primary has been put back or recovered by force, and may have lost writes that the standby has; either promote the standby, or"
        : "the primary has changed its role, and may lack writes that the standby has;";
  }

  private void copy(View view) {
    setting.listener().copying(false);
    standby.record(
        at(view.cut()).toBuilder()
            .setPhase(StandbyState.Phase.COPYING)
            .clearToken()
            .clearCutMs()
            .build());
    standby.raise(Takeover.floor(standby.state(), setting.seams()));
    transfer(view, view.cut(), ByteString.EMPTY);
    commit(view.cut());
  }

  private void follow() {
    WatchToken token = WatchToken.parse(standby.state().getToken());
    FeedSpec spec = FeedSpec.all().from(token).every(setting.interval());
    try (Feed feed = primary.await(primary.client().feedWithLockKeys(spec))) {
      if (!feed.isDurable()) {
        setting
            .listener()
            .warn(
                "the primary keeps no history on disk, so the mirror must read all keys after a pause or a restart; set feed.history-size");
      }
      while (true) {
        take(primary.await(feed.next()));
      }
    }
  }

  private void take(FeedEvent event) {
    if (event instanceof FeedEvent.Changes batch) {
      stage(rows(batch.changes()));
    } else if (event instanceof FeedEvent.Resolved resolved) {
      refreshFacts();
      commit(resolved.cut());
    } else {
      setting.listener().warn(Link.PRIMARY + ((FeedEvent.Delayed) event).reason());
      // A mirror whose primary is lost learns in this way that the standby was promoted.
      standby.record(standby.state());
    }
  }

  private static List<ReservedRow> rows(List<FeedChange> batch) {
    return batch.stream().map(JsonLine.Change::of).map(JsonLine.Change::toRow).toList();
  }

  /** Adds rows to the open interval. */
  void stage(List<ReservedRow> rows) {
    changes += rows.size();
    standby.stage(rows);
  }

  private void commit(Cut cut) {
    boolean isFirst = standby.state().getCutMs() == 0;
    standby.commit(at(cut));
    if (isFirst) {
      noteNanos = setting.seams().nanoTime();
    }
    note();
    setting.listener().reached(cut, changes);
    changes = 0;
  }

  /** Nothing waits for a note, and a lost one shows as the lag of the standby. */
  private void note() {
    long now = setting.seams().nanoTime();
    if (isMirror && now - noteNanos >= 0) {
      noteNanos = now + NOTE_NANOS;
      var unused = SiteNotes.noteStandby(setting, standby);
    }
  }

  /** The feed needs no controller, so an interval does not wait for one either. */
  private void refreshFacts() {
    if (newerFacts.map(PrimaryFacts.Question::isAnswered).orElse(true)) {
      try {
        facts = newerFacts.map(PrimaryFacts.Question::answer).orElse(facts);
      } catch (FlotillaException | StandbyRefusal failure) {
        if (setting.withUsers()) {
          setting.listener().warn("the users are not up to date: " + failure.getMessage());
        }
      }
      newerFacts = Optional.of(new PrimaryFacts.Question(setting));
    }
    if (facts.role().getPurpose() == Purpose.DEMOTED) {
      setting
          .listener()
          .warn(
              "the primary is demoted, so neither cluster takes writes; run ctl switch-over, or ctl promote --if-demoted at the primary");
    }
  }

  private StandbyState at(Cut cut) {
    StandbyState before = standby.state();
    long highest = Arrays.stream(cut.positions()).max().orElseThrow();
    return before.toBuilder()
        .setPhase(StandbyState.Phase.FOLLOWING)
        .setToken(cut.token().toString())
        .setCutMs(cut.time().toEpochMilli())
        .setHighestVersion(Math.max(highest, before.getHighestVersion()))
        .setHighestEpoch(Math.max(PrimaryFacts.highestEpoch(facts.map()), before.getHighestEpoch()))
        .setUsers(facts.users().toByteString())
        .setLineage(Predecessors.lineage(cut.cluster(), facts, standby.site.name()).toByteString())
        .clearEarlier()
        .addAllEarlier(Predecessors.inherited(facts, standby.site.name()))
        .setFollowedWith(
            setting.lostWrites().map(LostWrites::name).orElse(before.getFollowedWith()))
        .clearProgress()
        .clearPrimaryEndpoints()
        .addAllPrimaryEndpoints(Lineages.endpoints(facts.map()))
        .build();
  }
}
