package io.flotilla.copies.mirror;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.Rewrites;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ReservedRow;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Makes an old primary the standby of its successor. The two had equal keys at the promotion, so
 * only those can differ that either has changed since. They become one interval, and until that is
 * recorded the old primary keeps all that it has.
 */
final class WayBack {
  /** With more changed keys than fit in this much memory, all keys are compared instead. */
  private static final long CHANGED_BYTES_MAX = 64 << 20;

  private static final int KEY_OVERHEAD_BYTES = 96;
  private static final int GETS_AT_ONCE = 64;

  private final MirrorSetting setting;
  private final Site successor;
  private final Site old;
  private final Standby standby;
  private final Following following;
  private final SortedSet<ByteString> changed =
      new TreeSet<>(ByteString.unsignedLexicographicalComparator());

  private long changedBytes;

  private WayBack(MirrorSetting setting, Site successor, Standby standby) {
    this.setting = setting;
    this.successor = successor;
    this.old = standby.site;
    this.standby = standby;
    this.following = new Following(setting, standby, Facts.of(setting));
  }

  /** Demotes {@code old}, and leaves it at a cut of {@code successor}, the setting's primary. */
  static Standby run(MirrorSetting setting, Site successor, Site old, ReservedWriter writer) {
    Demotion.inFavourOf(successor, old, writer);
    Standby standby = new Standby(writer, old.again());
    if (old.role() == Role.PRIMARY) {
      setting.listener().tell("the old primary " + old.name() + " is demoted");
    }
    SiteNotes.turnRound(old, successor);
    // An earlier writer may have recorded its interval since the look.
    if (standby.site.role() == Role.STANDBY) {
      standby.recover();
    } else {
      new WayBack(setting, successor, standby).begin();
    }
    setting.seams().await(SiteNotes.noteStandby(setting, standby));
    return standby;
  }

  private void begin() {
    StandbyState known = successor.state().or(old::state).orElse(StandbyState.getDefaultInstance());
    standby.assume(
        StandbyState.newBuilder()
            .setPrimary(successor.name())
            .setLeftEpochs(Forks.leftEpochs(old))
            .setToken(fork().map(StandbyState::getStart).orElse(""))
            .addAllSharedUsers(known.getSharedUsersList())
            .build());
    standby.recover();
    fork().ifPresentOrElse(this::rewind, () -> compare(any -> true));
  }

  /** The promotion at which the two parted; empty if they have no known moment in common. */
  private Optional<StandbyState> fork() {
    return successor
        .promotion()
        .filter(state -> state.getPrimary().equals(old.name()))
        .filter(state -> !state.getToken().isEmpty() && !state.getStart().isEmpty())
        .filter(state -> Standby.lineageOf(state).equals(successor.lineage()));
  }

  private void rewind(StandbyState fork) {
    LostList lost = newList();
    if (Link.gapOf(() -> old.link().changesSince(fork.getToken(), batch -> list(batch, lost)))
        .isPresent()) {
      compare(lostSince(fork));
      return;
    }
    lost.finish();
    if (changedBytes > CHANGED_BYTES_MAX || Link.gapOf(this::copyChanged).isPresent()) {
      compare(listed -> false);
    }
  }

  private void list(List<FeedChange> batch, LostList lost) {
    for (FeedChange change : batch) {
      if (!change.isExpired() && !change.isRewrite()) {
        lost.add(JsonLine.Change.of(change));
      }
      // The copy lets go of the message that holds the values.
      if (changedBytes <= CHANGED_BYTES_MAX
          && changed.add(ByteString.copyFrom(change.key().toByteArray()))) {
        changedBytes += change.key().size() + KEY_OVERHEAD_BYTES;
      }
    }
  }

  /** The successor's own changes come last, and so correct a value that was read before the cut. */
  private void copyChanged() {
    for (List<ByteString> keys : Iterables.partition(changed, GETS_AT_ONCE)) {
      following.stage(successor.link().await(Futures.all(keys.stream().map(this::read).toList())));
    }
    following.catchUp();
  }

  private CompletableFuture<ReservedRow> read(ByteString key) {
    return setting
        .primary()
        .getResponse(key, ReadLevel.LINEARIZABLE)
        .thenApply(
            got ->
                ReservedRow.newBuilder()
                    .setKey(key)
                    .setDeleted(!got.getFound())
                    .setValue(got.getValue())
                    .setExpiresAtMs(got.getExpiresAtMs())
                    .build());
  }

  private void compare(Predicate<Differences.Difference> isLost) {
    successor.link().withView(view -> following.repair(view, newList(), isLost));
  }

  /** A difference is the old primary's doing if its row is new, or if the successor's is not. */
  private static Predicate<Differences.Difference> lostSince(StandbyState fork) {
    WatchToken ofOld = WatchToken.parse(fork.getToken());
    WatchToken ofSuccessor = WatchToken.parse(fork.getStart());
    return found ->
        found.copy().filter(row -> !isWrittenBy(ofOld, row)).isPresent()
            || (found.original().filter(row -> isWrittenBy(ofSuccessor, row)).isPresent()
                && !found.isOfServer());
  }

  private static boolean isWrittenBy(WatchToken cut, KeyValue row) {
    return cut.includes(row.getKey(), Rewrites.writtenVersion(row));
  }

  private LostList newList() {
    return new LostList(
        setting,
        "the old primary " + old.name() + " is demoted, and has writes that its successor lacks;");
  }
}
