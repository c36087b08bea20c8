package io.flotilla.testkit;

import static io.flotilla.client.FlotillaException.Code.UNAVAILABLE;
import static io.flotilla.client.FlotillaException.Code.UNKNOWN_OUTCOME;
import static io.flotilla.testkit.StoreContract.assertFails;
import static io.flotilla.testkit.StoreContract.assertInvalid;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.IdempotencyKey;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.Transaction;
import io.flotilla.client.coordination.HeldLock;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The faults of the fake, and its second client. */
final class FakeFaultsTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final ByteString VALUE = ByteString.copyFromUtf8("value");

  private final FakeFlotilla fake = new FakeFlotilla();
  private final FakeFlotilla other = fake.newClient();

  @AfterEach
  void close() {
    fake.close();
    other.close();
  }

  @Test
  void aRetryWithAnIdempotencyKeyMakesUpForALostWriteOnly() {
    fake.loseNextAnswer();
    fake.loseNextWrite();

    for (String id : List.of("lost answer", "lost write")) {
      IdempotencyKey key = IdempotencyKey.of(id);
      assertFails(
          fake.runAtomically(key, tx -> tx.get("any").thenRun(() -> tx.increment(id, 1))),
          UNKNOWN_OUTCOME);
      assertThat(other.blocking().runAtomically(key, tx -> tx.increment(id, 1)))
          .isEqualTo(id.equals("lost write"));
      assertThat(other.get(id).join()).contains("1");
    }
  }

  /** The fake keeps priorities by the real clock, because its writers are real threads. */
  @Test
  @Tag("slow")
  void aSlowFunctionCommitsBesideAWriter() {
    CompletableFuture<Integer> slow =
        CompletableFuture.supplyAsync(
            () -> {
              AtomicInteger runs = new AtomicInteger();
              return fake.blocking()
                  .atomically(tx -> {
                    tx.put("copy", tx.get("hot").orElse(""));
                    new CompletableFuture<>()
                        .completeOnTimeout(true, 1_300, TimeUnit.MILLISECONDS)
                        .join();
                    return runs.incrementAndGet();
                  });
            },
            task -> new Thread(task).start());

    while (!slow.isDone()) {
      other.increment("hot", 1).join();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }

    assertThat(slow.join()).isGreaterThan(2);
  }

  @Test
  @Tag("slow")
  void priorityHoldsOnlyItsOwnKeysAndOnlyForHalfOfAWritersTimeout() {
    KeyValueStore hasty = other.withDeadline(Duration.ofMillis(200));
    AtomicLong longestNanos = new AtomicLong();
    Executor ownThread = task -> new Thread(task).start();

    assertThatThrownBy(() ->
            fake.blocking()
                .withDeadline(Duration.ofSeconds(3))
                .runAtomically(tx -> {
                  tx.put("copy", tx.get("hot").orElse(""));
                  long began = System.nanoTime();
                  CompletableFuture.runAsync(() -> other.put("cold", "v").join(), ownThread)
                      .thenRunAsync(() -> hasty.increment("hot", 1).join(), ownThread)
                      .join();
                  longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
                }))
        .hasMessageContaining("only half of that writer's timeout");
    assertThat(Duration.ofNanos(longestNanos.get()))
        .isBetween(Duration.ofMillis(100), Duration.ofMillis(900));
  }

  @Test
  @Tag("slow")
  void priorityHoldsAWriteOnlyForHalfOfItsKeysTtl() {
    Duration ttl = Duration.ofMillis(200);
    other.put(KEY, KEY, PutOptions.ttl(ttl)).join();
    AtomicLong runs = new AtomicLong();
    AtomicLong touchNanos = new AtomicLong();
    Executor ownThread = task -> new Thread(task).start();

    fake.blocking()
        .runAtomically(tx -> {
          tx.put("copy", tx.get(KEY.toStringUtf8()).orElse(""));
          if (runs.incrementAndGet() <= 3) {
            LockSupport.parkNanos(ttl.toNanos());
            long began = System.nanoTime();
            CompletableFuture.runAsync(() -> other.touch(KEY, ttl).join(), ownThread).join();
            touchNanos.set(System.nanoTime() - began);
          }
        });

    assertThat(Duration.ofNanos(touchNanos.get()))
        .isBetween(ttl.dividedBy(2), Duration.ofMillis(500));
  }

  @Test
  void eachLossHitsOneWriteOfItsClientInOrder() {
    fake.loseNextAnswer();
    fake.loseNextWrite();
    assertThat(other.increment(KEY, 1).join()).isOne();
    assertThat(fake.exists(KEY).join()).isTrue();
    assertThat(fake.transact(Transaction.always().read(KEY)).join().succeeded()).isTrue();
    assertInvalid(fake.put("", "no key"));

    assertFails(fake.withDeadline(Duration.ofSeconds(1)).increment(KEY, 10), UNKNOWN_OUTCOME);
    assertFails(fake.increment(KEY, 100), UNKNOWN_OUTCOME);

    assertThat(fake.increment(KEY, 1000).join()).isEqualTo(1011);
  }

  @Test
  void aTransactionWhoseAnswerIsLostCommitsOnceAndIsWatched() {
    CompletableFuture<List<KeyChange>> change = other.watch(WatchSpec.key(KEY)).join().next();
    fake.loseNextAnswer();

    assertFails(
        fake.atomically(tx -> tx.get("key").thenAccept(old -> tx.put("key", old.orElse("") + "x"))),
        UNKNOWN_OUTCOME);

    assertThat(change.getNow(List.of())).hasSize(1);
    assertThat(fake.get("key").join()).contains("x");
  }

  @Test
  void aRefusalIsLostLikeAnyOtherAnswer() {
    fake.put(KEY, VALUE).join();
    fake.loseNextAnswer();
    assertFails(fake.increment(KEY, 1), UNKNOWN_OUTCOME);
    assertInvalid(fake.increment(KEY, 1));
  }

  @Test
  void theRenewalsOfALockTakeNoLoss() {
    HeldLock lock = fake.coordination().lock("job").join();
    fake.loseNextAnswer();
    fake.advance(Duration.ofMinutes(1));

    assertFails(fake.put(KEY, VALUE), UNKNOWN_OUTCOME);
    assertThat(lock.isHeld()).isTrue();
  }

  @Test
  void aDisconnectedClientChangesNothingAndKeepsItsLosses() {
    fake.loseNextWrite();
    fake.disconnect();
    assertUnavailable(fake);
    assertThat(other.count(Range.prefix("")).join()).isZero();

    fake.reconnect();
    assertFails(fake.put(KEY, VALUE), UNKNOWN_OUTCOME);
    assertThat(fake.put(KEY, VALUE)).isCompleted();
  }

  @Test
  @Tag("process")
  void aRealClientWithoutAnswersFailsAsADisconnectedFakeDoes() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
        FlotillaClient client = FlotillaClient.connect("127.0.0.1:" + silent.getLocalPort())) {
      assertUnavailable(client.withDeadline(Duration.ofMillis(200)));
    }
  }

  private static void assertUnavailable(KeyValueStore store) {
    assertInvalid(store.put("", "no key"));
    List.of(
            store.get(KEY),
            store.put(KEY, VALUE),
            store.putAll(Map.of(KEY, VALUE)),
            store.deleteRange(Range.prefix(KEY)),
            store.count(Range.prefix(KEY)),
            store.transact(Transaction.always().then(Transaction.put(KEY, VALUE))),
            store.atomically(tx -> tx.get("key")),
            store.watch(WatchSpec.key(KEY)),
            store.feed(FeedSpec.all()),
            store.view(),
            store.coordination().lock("job"),
            store.coordination().cache(KEY))
        .forEach(call -> assertFails(call, UNAVAILABLE));
  }

  @Test
  void watchesAndFeedsWaitOutADisconnection() {
    CompletableFuture<List<KeyChange>> change = fake.watch(WatchSpec.key(KEY)).join().next();
    Feed feed = fake.feed(FeedSpec.all()).join();
    assertThat(feed.next().join()).isInstanceOf(FeedEvent.Resolved.class);
    CompletableFuture<FeedEvent> event = feed.next();

    fake.disconnect();
    other.put(KEY, VALUE).join();
    other.advance(FeedSpec.INTERVAL_DEFAULT);
    assertThat(change).isNotDone();
    assertThat(event.getNow(null)).isInstanceOf(FeedEvent.Delayed.class);

    fake.reconnect();
    assertThat(change.getNow(List.of())).hasSize(1);
    assertThat(feed.next().getNow(null)).isInstanceOf(FeedEvent.Changes.class);
  }

  @Test
  void closingOneClientLeavesTheKeysAndTheLocksAndWatchesOfTheOther() {
    fake.put(KEY, VALUE).join();
    HeldLock first = fake.coordination().lock("first").join();
    HeldLock second = other.coordination().lock("second").join();
    CompletableFuture<HeldLock> waiter = other.coordination().lock("first");
    Watch watch = other.watch(WatchSpec.key(KEY)).join();
    assertThat(waiter).isNotDone();

    fake.close();
    other.advance(Duration.ofMinutes(1));

    assertThat(first.isHeld()).isFalse();
    assertThat(second.isHeld()).isTrue();
    assertThat(waiter).isCompleted();
    assertThat(fake.get(KEY)).isCompletedExceptionally();
    assertThat(other.get(KEY).join()).isEqualTo(Optional.of(VALUE));
    other.delete(KEY).join();
    assertThat(watch.next().join()).hasSize(1);
  }
}
