package io.flotilla.copies.mirror;

import io.flotilla.base.shard.Epochs;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.Gaps;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.ReservationResponse;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Decides whether a primary still continues the history that its standby has. */
final class Forks {
  private Forks() {}

  /**
   * Eras differ or counters fall if the disks go back. Counters jump to a later epoch at a forced
   * recovery, and also when the primary becomes a standby, which is no fork.
   */
  static boolean hasForked(Link primary, WatchToken reached, Cut now) {
    long[] known = reached.positions(now.cluster(), 0, now.shardCount());
    LongSummaryStatistics since =
        IntStream.range(0, known.length)
            .mapToLong(shard -> now.position(shard) - known[shard])
            .summaryStatistics();
    return since.getMin() < 0
        || (since.getMax() > Epochs.CHANGES / 2
            && !hasOnlyChangedRoles(primary, now.cluster(), known))
        // A feed ends at its first gap, which says nothing about other shards or a later moment.
        || primary.await(Gaps.isUndone(primary.client(), reached));
  }

  /** A way back has saved all that it has undone, so a second standby may undo the same. */
  private static boolean hasOnlyChangedRoles(Link primary, String name, long[] known) {
    return primary
        .awaitUnless(FlotillaException::isDenial, primary.client().reservations().look())
        .flatMap(seen -> raisedFrom(new Site(primary, name, seen)))
        .filter(epochs -> epochs <= epochs(Arrays.stream(known)))
        .isPresent();
  }

  /** The value for {@code left_epochs} of a demoted cluster that becomes a standby now. */
  static long leftEpochs(Site demoted) {
    return raisedFrom(demoted).orElseGet(() -> epochs(demoted));
  }

  /** The sum of epochs since which only mirrors and promotions have made its counters jump. */
  private static Optional<Long> raisedFrom(Site site) {
    return site.state()
        .filter(StandbyState::hasLeftEpochs)
        .filter(
            state ->
                site.role() == ClusterRole.STANDBY
                    ? site.standing().isWhole()
                    : hasEpochsOfStart(site, state))
        .map(StandbyState::getLeftEpochs);
  }

  private static boolean hasEpochsOfStart(Site site, StandbyState promotion) {
    if (promotion.getToken().isEmpty() || promotion.getStart().isEmpty()) {
      return false;
    }
    long[] start =
        WatchToken.parse(promotion.getStart())
            .positions(site.name(), 0, site.standing().shards().size());
    return epochs(Arrays.stream(start)) == epochs(site);
  }

  private static long epochs(Site site) {
    return epochs(site.standing().shards().stream().mapToLong(ReservationResponse::getCounter));
  }

  private static long epochs(LongStream counters) {
    return counters.map(counter -> counter / Epochs.CHANGES).sum();
  }
}
