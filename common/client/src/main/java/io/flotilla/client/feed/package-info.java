/**
 * Follows all changes of the cluster or of a prefix, from one consistent moment to the next.
 *
 * <p>A {@link FeedSpec} says what to follow and where to start. The {@link Feed} returns {@link
 * FeedEvent}s: batches of {@link FeedChange}s, and the cuts at which a consumer commits.
 */
package io.flotilla.client.feed;

// The map for contributors. FeedRun takes the cuts and stops a Watcher at each. It gives the events
// to a FeedSink, such as BufferedFeed.
