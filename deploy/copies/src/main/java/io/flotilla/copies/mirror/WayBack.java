package io.flotilla.copies.mirror;

import com.google.common.collect.Iterators;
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
 * recorded the old primary keeps all that it has. One step at a time.
 */
final class WayBack {
  /** With more changed keys than fit in this much memory, all keys are compared instead. */
  private static final long CHANGED_BYTES_MAX = 64 << 20;

  private static final int KEY_OVERHEAD_BYTES = 96;
  private static final int GETS_AT_ONCE = 64;

  private final MirrorSetting setting;
  private final Site successor;
  private final Site old;
  private final Following following;
  private final SortedSet<ByteString> changed =
      new TreeSet<>(ByteString.unsignedLexicographicalComparator());

  private long changedBytes;

  private WayBack(MirrorSetting setting, Site successor, Site old, Following following) {
    this.setting = setting;
    this.successor = successor;
    this.old = old;
    this.following = following;
  }

  /** Demotes {@code old}, and leaves it at a cut of {@code successor}, the setting's primary. */
  static CompletableFuture<Standby> run(
      MirrorSetting setting, Site successor, Site old, ReservedWriter writer) {
    return Demotion.inFavourOf(successor, old, writer)
        .thenCompose(done -> old.again())
        .thenCompose(
            taken -> {
              if (old.role() == Site.Role.PRIMARY) {
                setting.listener().tell("the old primary " + old.name() + " is demoted");
              }
              Standby standby = new Standby(setting.loop(), writer, taken);
              // An earlier writer may have recorded its interval since the look.
              CompletableFuture<Void> reached =
                  taken.role() == Site.Role.STANDBY
                      ? standby.recover()
                      : Primary.facts(setting)
                          .thenCompose(facts -> begin(setting, successor, standby, facts));
              return reached.thenApply(done -> standby);
            });
  }

  private static CompletableFuture<Void> begin(
      MirrorSetting setting, Site successor, Standby standby, Primary.Facts facts) {
    WayBack way =
        new WayBack(setting, successor, standby.site, new Following(setting, standby, facts));
    standby.assume(
        StandbyState.newBuilder()
            .setPrimary(successor.name())
            .setToken(way.fork().map(StandbyState::getStart).orElse(""))
            .addAllSharedUsers(
                successor
                    .state()
                    .or(standby.site::state)
                    .orElse(StandbyState.getDefaultInstance())
                    .getSharedUsersList())
            .build());
    return standby
        .recover()
        .thenCompose(done -> way.fork().map(way::rewind).orElseGet(() -> way.compare(any -> true)));
  }

  /** The promotion at which the two parted; empty if they have no known moment in common. */
  private Optional<StandbyState> fork() {
    return successor
        .promotion()
        .filter(state -> state.getPrimary().equals(old.name()))
        .filter(state -> !state.getToken().isEmpty() && !state.getStart().isEmpty())
        .filter(state -> Standby.lineageOf(state).equals(successor.lineage()));
  }

  private CompletableFuture<Void> rewind(StandbyState fork) {
    LostList lost = newList();
    CompletableFuture<Boolean> isListed =
        Changes.upToNow(
                setting.loop(), old.client(), false, fork.getToken(), batch -> list(batch, lost))
            .thenRun(lost::finish)
            .thenApply(done -> true);
    return Changes.orAtGap(isListed, gap -> CompletableFuture.completedFuture(false))
        .thenCompose(hasHistory -> hasHistory ? copyChanged() : compare(lostSince(fork)));
  }

  private CompletableFuture<Void> list(List<FeedChange> batch, LostList lost) {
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
    return Steps.done();
  }

  /** The successor's own changes come last, and so correct a value that was read before the cut. */
  private CompletableFuture<Void> copyChanged() {
    if (changedBytes > CHANGED_BYTES_MAX) {
      return compare(listed -> false);
    }
    return Changes.orAtGap(
        Steps.each(
                setting.loop(),
                Iterators.partition(changed.iterator(), GETS_AT_ONCE),
                keys ->
                    Futures.all(keys.stream().map(this::read).toList())
                        .thenCompose(following::stage))
            .thenCompose(done -> following.catchUp()),
        gap -> compare(listed -> false));
  }

  private CompletableFuture<ReservedRow> read(ByteString key) {
    return Primary.ask(successor.client().getResponse(key, ReadLevel.LINEARIZABLE))
        .thenApply(
            got ->
                ReservedRow.newBuilder()
                    .setKey(key)
                    .setDeleted(!got.getFound())
                    .setValue(got.getValue())
                    .setExpiresAtMs(got.getExpiresAtMs())
                    .build());
  }

  private CompletableFuture<Void> compare(Predicate<Differences.Difference> isLost) {
    return following.repair(newList(), isLost);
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
