package io.flotilla.deploy.residents;

import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.watch.WatchToken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Follows its keys with a change feed, and applies the changes at each cut. */
final class Feeds extends ChangeReader {
  private static final Duration BETWEEN_CUTS = Duration.ofSeconds(2);

  private final List<FeedChange> unresolved = new ArrayList<>();
  private CompletableFuture<Feed> feed = new CompletableFuture<>();

  Feeds() {
    super("feeds");
  }

  @Override
  CompletableFuture<?> start(Home home, WatchToken from) {
    unresolved.clear();
    feed =
        home.client().feed(FeedSpec.prefix(prefix).withPrevious().every(BETWEEN_CUTS).from(from));
    return feed;
  }

  @Override
  void readNext(Home home) {
    FeedEvent event = awaitNext(home, feed.join().next());
    if (event instanceof FeedEvent.Changes batch) {
      unresolved.addAll(batch.changes());
    } else if (event instanceof FeedEvent.Resolved) {
      unresolved.forEach(change -> apply(change.key(), change.value(), change.previous()));
      unresolved.clear();
    }
  }
}
