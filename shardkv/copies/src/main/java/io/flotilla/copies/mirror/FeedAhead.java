package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.feed.FeedEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The primary's feed, for a mirror that may skip cuts.
 *
 * <p>Each interval costs several round trips to the standby, however small it is. If that takes
 * longer than the time between two cuts, the cuts queue up in the feed. A mirror that applied them
 * one by one would always be a whole queue behind.
 *
 * <p>Simply staging on past a cut does not work. If the primary is lost before the next cut
 * arrives, the changes can no longer be divided, and a complete interval is lost too. So the events
 * after a cut wait here, and the cut is skipped only when a later one is already among them.
 */
final class FeedAhead {
  /** The fixed cost of an interval does not matter beside this many changes. */
  private static final long BYTES_MAX = 4 << 20;

  /** The objects around a change in memory. */
  private static final int OBJECT_BYTES = 128;

  private final ClusterConnection primary;
  private final Feed feed;
  private final ArrayDeque<FeedEvent> ahead = new ArrayDeque<>();
  private Optional<CompletableFuture<FeedEvent>> asked = Optional.empty();

  FeedAhead(ClusterConnection primary, Feed feed) {
    this.primary = primary;
    this.feed = feed;
  }

  /** Waits for the next event. */
  FeedEvent next() {
    return ahead.isEmpty() ? take() : ahead.remove();
  }

  /**
   * Whether another cut arrives by {@code endNanos}. Call it right after {@link #next} has returned
   * a cut. A failure of the feed is left for {@link #next}, so that this cut is still applied.
   */
  boolean hasLaterCut(long endNanos) {
    long bytes = 0;
    while (bytes < BYTES_MAX && arrivesBy(endNanos)) {
      FeedEvent event = take();
      ahead.add(event);
      if (!(event instanceof FeedEvent.Changes batch)) {
        return event instanceof FeedEvent.Resolved;
      }
      bytes += batch.changes().stream().mapToLong(FeedAhead::bytesOf).sum();
    }
    return false;
  }

  private boolean arrivesBy(long endNanos) {
    Duration left = Duration.ofNanos(endNanos - primary.seams().nanoTime());
    return !left.isNegative() && primary.seams().awaitAtMost(ask(), left).isPresent();
  }

  private FeedEvent take() {
    FeedEvent event = primary.await(ask());
    asked = Optional.empty();
    return event;
  }

  private CompletableFuture<FeedEvent> ask() {
    asked = asked.or(() -> Optional.of(feed.next()));
    return asked.orElseThrow();
  }

  private static long bytesOf(FeedChange change) {
    return (long) OBJECT_BYTES
        + change.key().size()
        + change.storedBytes().map(ByteString::size).orElse(0);
  }
}
