package io.flotilla.client.blocking;

import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A {@link Feed} that one thread polls. Any thread may close it. */
public final class BlockingFeed implements AutoCloseable {
  private final Feed feed;
  private final Waits waits;

  /** The call that a timeout or an interrupt has left open. It may hold an event by now. */
  private Optional<CompletableFuture<FeedEvent>> open = Optional.empty();

  BlockingFeed(Feed feed, Waits waits) {
    this.feed = feed;
    this.waits = waits;
  }

  /** The next event, or none after {@code timeout}. A timeout or an interrupt loses no event. */
  public Optional<FeedEvent> poll(Duration timeout) {
    open = Optional.of(open.orElseGet(feed::next));
    Optional<FeedEvent> event = waits.poll(open::orElseThrow, timeout);
    if (event.isPresent()) {
      open = Optional.empty();
    }
    return event;
  }

  /** Whether all leaders kept their history on disk when the feed started. */
  public boolean isDurable() {
    return feed.isDurable();
  }

  @Override
  public void close() {
    feed.close();
  }
}
