package io.flotilla.copies.mirror;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.Gaps;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads the changes of a cluster from a token up to now. */
final class Changes {
  private static final Duration NO_SECOND_CUT = Duration.ofDays(1);

  private Changes() {}

  /**
   * Returns a cut that was asked for after this call began, once {@code sink} has all before it.
   *
   * @param isPrimary whether its failures are marked as those of the primary
   */
  static CompletableFuture<Cut> upToNow(
      EventLoop loop,
      FlotillaClient client,
      boolean isPrimary,
      String token,
      Function<List<FeedChange>, CompletableFuture<Void>> sink) {
    FeedSpec spec = FeedSpec.all().from(WatchToken.parse(token)).every(NO_SECOND_CUT);
    CompletableFuture<Cut> reached = new CompletableFuture<>();
    Function<FeedEvent, CompletableFuture<Boolean>> take =
        event -> {
          if (event instanceof FeedEvent.Changes batch) {
            return sink.apply(batch.changes()).thenApply(done -> true);
          }
          reached.complete(((FeedEvent.Resolved) event).cut());
          return CompletableFuture.completedFuture(false);
        };
    return marked(isPrimary, client.feedWithLockKeys(spec))
        .thenCompose(
            feed ->
                Steps.repeat(loop, () -> marked(isPrimary, next(feed)).thenCompose(take))
                    .whenComplete((done, failure) -> feed.close()))
        .thenCompose(done -> reached);
  }

  private static CompletableFuture<FeedEvent> next(Feed feed) {
    return feed.next()
        .thenApply(
            event -> {
              if (event instanceof FeedEvent.Delayed delayed) {
                throw new FlotillaException(Code.UNAVAILABLE, delayed.reason());
              }
              return event;
            });
  }

  private static <T> CompletableFuture<T> marked(boolean isPrimary, CompletableFuture<T> call) {
    return isPrimary ? Primary.ask(call) : call;
  }

  /** Continues with {@code instead} if the cluster lacks the changes that {@code reading} needs. */
  static <T> CompletableFuture<T> orAtGap(
      CompletableFuture<T> reading, Function<FlotillaException, CompletableFuture<T>> instead) {
    return Steps.onFailure(reading, Gaps::isGap, instead);
  }
}
