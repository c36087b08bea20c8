package io.flotilla.testkit;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.flotilla.testkit.StoreContract.HOUR;
import static io.flotilla.testkit.StoreContract.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.PutOptions;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The part of {@link StoreContract} about feeds. */
interface FeedContract {
  FeedSpec FED = FeedSpec.prefix(copyFromUtf8("fed/")).every(Duration.ofMillis(50));

  KeyValueStore store();

  @Test
  default void aFeedResumesAtItsLastCut() {
    List<FeedChange> changes = new ArrayList<>();
    Cut last;
    try (Feed feed = store().feed(FED).join()) {
      untilCut(feed, changes);
      store().put("fed/a", "1").join();
      store().put("unfed", "1").join();
      do {
        last = untilCut(feed, changes);
      } while (changes.isEmpty());
    }
    store().delete("fed/a").join();
    PutOptions leased = PutOptions.lease(store().grantLease(copyFromUtf8("fed/b"), HOUR).join());
    store().put(copyFromUtf8("fed/b"), copyFromUtf8("2"), leased).join();

    try (Feed feed = store().feed(FED.from(last.token())).join()) {
      untilCut(feed, changes);
    }
    assertThat(changes)
        .map(
            change ->
                "%s %s %s"
                    .formatted(
                        change.key().toStringUtf8(),
                        change.value().isPresent(),
                        change.deadline().isPresent()))
        .containsExactlyInAnyOrder("fed/a true false", "fed/a false false", "fed/b true true");
  }

  @Test
  default void anIdleFeedTakesCutsUntilItIsClosed() {
    List<FeedChange> changes = new ArrayList<>();
    Feed feed = store().feed(FED).join();
    Cut first = untilCut(feed, changes);

    assertThat(untilCut(feed, changes).time()).isAfterOrEqualTo(first.time());
    assertThat(changes).isEmpty();
    feed.close();
    assertFails(feed.next(), Code.UNAVAILABLE);
  }

  private static Cut untilCut(Feed feed, List<FeedChange> changes) {
    while (true) {
      FeedEvent event = feed.next().join();
      if (event instanceof FeedEvent.Resolved resolved) {
        return resolved.cut();
      } else if (event instanceof FeedEvent.Changes batch) {
        changes.addAll(batch.changes());
      }
    }
  }
}
