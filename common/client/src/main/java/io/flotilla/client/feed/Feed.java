package io.flotilla.client.feed;

import java.util.concurrent.CompletableFuture;

/**
 * The changes of all keys or of a prefix, divided by cuts. The changes between two {@link
 * FeedEvent.Resolved} events are exactly those between the two cuts. So a consumer that commits at
 * each cut never shows half a transaction. Thread-safe.
 */
public interface Feed extends AutoCloseable {
  /**
   * The next event. A feed from now begins with the cut at which it starts. Fails with {@code
   * TOO_OLD}, naming a shard, if the cluster no longer has the next changes. That ends the feed, as
   * does the loss of the right to read.
   *
   * <p>One call may be open at a time; a second one fails with {@code INVALID_ARGUMENT}. After
   * {@code get} has timed out, wait for the same future again. A future that you have cancelled, or
   * ended by {@code orTimeout}, takes no event.
   */
  CompletableFuture<FeedEvent> next();

  /** Whether all leaders kept their history on disk when the feed started. */
  boolean isDurable();

  /** Ends the feed, and fails calls of {@link #next} with {@code UNAVAILABLE}. Idempotent. */
  @Override
  void close();
}
