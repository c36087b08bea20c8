import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Transaction;
import io.flotilla.client.blocking.BlockingFeed;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.testkit.FakeFlotilla;
import io.flotilla.testkit.FlotillaCluster;
import io.flotilla.v1.ScanRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs in every row. */
class ApplicationTest {
  static final Path CERTS = Path.of(System.getProperty("secure.certs"));
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final ByteString VALUE = ByteString.copyFromUtf8("value");

  static ClientConfig secure() {
    return ClientConfig.of(List.of(System.getProperty("secure.endpoint")))
        .withDeadline(Duration.ofMinutes(1))
        .withTls(CERTS.resolve("ca.crt"), CERTS.resolve("admin.crt"), CERTS.resolve("admin.key"));
  }

  @Test
  @ExtendWith(FlotillaCluster.class)
  void aValueSurvivesAMoveAndAKilledLeader(FlotillaCluster cluster, FlotillaClient client) {
    client.put(KEY, VALUE).join();
    cluster.moveShard(KEY);
    cluster.killLeader(KEY);

    assertEquals(Optional.of(VALUE), client.get(KEY).join());
    // Printing a message uses protobuf's descriptors, which parsing does not.
    String page = client.scan(ScanRequest.newBuilder().setLimit(1).build()).join().toString();
    assertTrue(page.contains("value: \"value\""), page);
    try (Watch watch = client.watch(WatchSpec.key(KEY)).join()) {
      client.transact(Transaction.always().then(Transaction.delete(KEY))).join();
      assertEquals(Optional.empty(), watch.next().join().get(0).value());
    }
  }

  @Test
  void theFakeExpiresAKey() {
    FakeFlotilla fake = new FakeFlotilla();
    fake.put(KEY, VALUE, PutOptions.ttl(Duration.ofHours(1))).join();
    assertEquals(Optional.of(VALUE), fake.get(KEY).join());
    fake.advance(Duration.ofHours(1));
    assertEquals(Optional.empty(), fake.get(KEY).join());
  }

  @Test
  void aFeedLosesNoEventToATimeout() {
    try (FlotillaClient client = FlotillaClient.connect(secure());
        BlockingFeed feed = client.blocking().feed(FeedSpec.prefix(VALUE))) {
      assertTrue(feed.poll(Duration.ofMinutes(1)).orElseThrow() instanceof FeedEvent.Resolved);
      feed.poll(Duration.ZERO);
      client.put(VALUE, KEY).join();
      while (feed.poll(Duration.ofMinutes(1)).orElseThrow() instanceof FeedEvent.Resolved) {}
    }
  }

  @Test
  void theClientConnectsByTls() {
    try (FlotillaClient client = FlotillaClient.connect(secure())) {
      client.put(KEY, VALUE).join();
      assertEquals(Optional.of(VALUE), client.get(KEY).join());
    }
  }
}
