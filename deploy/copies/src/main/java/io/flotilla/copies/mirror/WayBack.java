package io.flotilla.copies.mirror;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.Gaps;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.line.LostLine;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.ReservedRow;
import java.time.Instant;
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
  private final Optional<Parting> parting;
  private final Following following;
  private final SortedSet<ByteString> changed =
      new TreeSet<>(ByteString.unsignedLexicographicalComparator());

  private long changedBytes;

  private WayBack(MirrorSetting setting, Site successor, Standby standby) {
    this.setting = setting;
    this.successor = successor;
    this.old = standby.site;
    this.standby = standby;
    this.parting = Parting.of(old, successor);
    this.following = new Following(setting, standby, PrimaryFacts.of(setting));
  }

  /** Demotes {@code old}, and leaves it at a cut of {@code successor}, the setting's primary. */
  static Standby run(MirrorSetting setting, Site successor, Site old, ReservedWriter writer) {
    Demotion.inFavourOf(successor, old, writer);
    Standby standby = new Standby(writer, old.again());
    if (old.role() == ClusterRole.PRIMARY) {
      setting.listener().tell("the old primary " + old.name() + " is demoted");
    }
    SiteNotes.turnRound(old, successor);
    // An earlier writer may have recorded its interval since the look.
    if (standby.site.role() == ClusterRole.STANDBY) {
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
            .setToken(parting.flatMap(Parting::ofSuccessor).orElse(""))
            .setFollowedWith(known.getFollowedWith())
            .setUndoneWith(known.getUndoneWith())
            .addAllSharedUsers(known.getSharedUsersList())
            .build());
    standby.recover();
    parting.ifPresentOrElse(this::rewind, () -> compare(any -> true, true));
  }

  private void rewind(Parting fork) {
    LostList lost = newList(false);
    if (Link.gapOf(() -> old.link().changesSince(fork.ofOld(), batch -> list(batch, lost)))
        .isPresent()) {
      // A primary that has gone back has issued some versions twice, so any of its keys may be new.
      WatchToken token = WatchToken.parse(fork.ofOld());
      boolean isUndone = old.link().await(Gaps.isUndone(old.link().client(), token));
      compare(
          fork.lostWrites()
              .or(found -> isUndone && found.copy().isPresent() && !found.isOfServer()),
          Forks.hasForked(old.link(), token, old.link().await(old.link().client().cut())));
      return;
    }
    lost.finish(standby);
    if (fork.ofSuccessor().isEmpty()
        || changedBytes > CHANGED_BYTES_MAX
        || Link.gapOf(this::copyChanged).isPresent()) {
      compare(listed -> false, false);
    }
  }

  private void list(List<FeedChange> batch, LostList lost) {
    lost.add(batch.stream().filter(Link::isWrite).map(JsonLine.Change::of));
    for (FeedChange change : batch) {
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

  private void compare(Predicate<Differences.Difference> isLost, boolean mayBeOlder) {
    successor.link().withView(view -> following.repair(view, newList(mayBeOlder), isLost));
  }

  /**
   * A state that may be older than the successor's gets no expected value, because a replay would
   * find that value, and undo the successor's write.
   */
  private LostList newList(boolean mayBeOlder) {
    // It is demoted, so it has taken all its writes before now.
    Instant time = setting.seams().now();
    Optional<Conflicts> conflicts =
        parting
            .filter(any -> !mayBeOlder)
            .flatMap(Parting::ofSuccessor)
            .map(start -> new Conflicts(successor.link(), start));
    return new LostList(
        setting,
        new LostLine.Header(
            old.name(),
            successor.name(),
            parting.map(Parting::time).orElse(Instant.EPOCH),
            mayBeOlder),
        writes ->
            conflicts
                .map(known -> known.review(writes, time))
                .orElseGet(() -> Conflicts.unknown(writes, time)),
        standby.state().getUndoneWith(),
        "the old primary "
            + old.name()
            + (mayBeOlder
                ? " is demoted, and has keys that may be newer or older than its successor's;"
                : " is demoted, and has writes that its successor lacks;"));
  }
}
