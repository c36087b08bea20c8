package ledger;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.PutOptions;
import io.flotilla.client.blocking.BlockingFeed;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.watch.WatchToken;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Added to the example by its soak: holds that expire. Only a hold's previous value tells its
 * amount, so the sum comes back to zero only if the feed has delivered each one exactly once.
 */
@RestController
@ConditionalOnProperty("holds")
class Holds {
  private static final Logger LOG = LoggerFactory.getLogger(Holds.class);
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration CUT_INTERVAL = Duration.ofSeconds(3);
  private static final long REST_MILLIS = 100;
  private static final String POSITION = "hold-position";

  private final BlockingStore<String, String> store;
  private final BlockingStore<String, Long> holds;
  private final BlockingStore<String, Long> sums;
  private final ExecutorService threads = Executors.newFixedThreadPool(2);
  private volatile boolean isPlacing = true;

  Holds(BlockingStore<String, String> store) {
    this.store = store;
    this.holds = store.typed("hold/", Codec.TEXT, Codec.LONG);
    this.sums = store.typed("hold-sum/", Codec.TEXT, Codec.LONG);
  }

  @PostConstruct
  void start() {
    threads.execute(() -> repeat(this::place));
    threads.execute(() -> repeat(this::returnExpired));
  }

  @PreDestroy
  void stop() {
    threads.shutdownNow();
  }

  /** The money that is held, and the number of holds so far. */
  @GetMapping("/holds")
  String sums() {
    return sums.get("held").orElseThrow() + " " + sums.get("placed").orElseThrow();
  }

  @DeleteMapping("/holds")
  void stopPlacing() {
    isPlacing = false;
  }

  private void repeat(Runnable step) {
    try {
      while (true) {
        try {
          step.run();
        } catch (FlotillaException failure) {
          LOG.warn("holds: {}", failure.getMessage());
        }
        Thread.sleep(REST_MILLIS);
      }
    } catch (InterruptedException stopping) {
      LOG.info("holds: stopped");
    }
  }

  /** The first position is stored before the first hold, so that the feed misses none. */
  private void place() {
    if (!isPlacing || store.get(POSITION).isEmpty()) {
      return;
    }
    long amount = ThreadLocalRandom.current().nextLong(1, 1_000);
    holds.atomically(tx -> {
      tx.put(UUID.randomUUID().toString(), amount, PutOptions.ttl(TTL));
      tx.on(sums).increment("held", amount);
      tx.on(sums).increment("placed", 1);
      return true;
    });
  }

  /** The instances compete for each step. A loser opens a new feed from the stored position. */
  private void returnExpired() {
    Optional<String> position = store.get(POSITION);
    FeedSpec spec = FeedSpec.all().every(CUT_INTERVAL).withPrevious();
    try (BlockingFeed feed =
        holds.feed(position.map(WatchToken::parse).map(spec::from).orElse(spec))) {
      long expired = 0;
      while (!Thread.currentThread().isInterrupted()) {
        FeedEvent event = feed.poll(CUT_INTERVAL).orElse(null);
        if (event instanceof FeedEvent.Changes batch) {
          for (var change : holds.decode(batch)) {
            expired += change.previous().value().orElse(0L);
          }
        } else if (event instanceof FeedEvent.Resolved resolved) {
          String next = resolved.cut().token().toString();
          if (!step(position, next, expired)) {
            return;
          }
          position = Optional.of(next);
          expired = 0;
        }
      }
    }
  }

  private boolean step(Optional<String> position, String next, long expired) {
    return store.atomically(tx -> {
      if (!tx.get(POSITION).equals(position)) {
        return false;
      }
      tx.put(POSITION, next);
      tx.on(sums).increment("held", -expired);
      return true;
    });
  }
}
