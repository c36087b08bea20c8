package io.flotilla.testkit;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.flotilla.testkit.StoreContract.A;
import static io.flotilla.testkit.StoreContract.HOUR;
import static io.flotilla.testkit.StoreContract.assertInvalid;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Lease;
import io.flotilla.client.PutOptions;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.Transaction;
import io.flotilla.client.Written;
import io.flotilla.client.blocking.BlockingStore;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The part of {@link StoreContract} about writes that keep a key's TTL or lease. */
interface KeptLifetimeContract {
  PutOptions KEEP = PutOptions.keepLifetime();

  KeyValueStore store();

  @Test
  default void everyKindOfPutCanKeepADeadlineOrALease() {
    BlockingStore<String, String> db = store().blocking();
    Lease lease = db.grantLease("{keep}/lease", HOUR);
    db.put("{keep}/timed", "0", PutOptions.ttl(HOUR));
    db.put("{keep}/leased", "0", PutOptions.lease(lease));

    for (String key : List.of("{keep}/timed", "{keep}/leased")) {
      long deadline = deadline(key);
      long version = db.put(key, "1", KEEP).version();
      assertThat(db.put(key, "2", KEEP.ifVersion(version)).stored()).isTrue();
      assertThat(db.put(key, "stale", KEEP.ifVersion(version)).stored()).isFalse();
      assertThat(db.compareAndSet(key, Optional.of("2"), "3", KEEP)).isTrue();
      assertThat(db.compareAndSet(key, Optional.empty(), "stale", KEEP)).isFalse();
      db.runAtomically(tx -> {
        tx.put(key, tx.get(key).orElseThrow() + "4", KEEP);
        tx.append(key, "5");
        tx.increment(key, 1);
        tx.put("keep/elsewhere", "", KEEP);
      });
      assertThat(db.get(key)).contains("346");
      assertThat(deadline(key)).isPositive().isEqualTo(deadline);
    }
    db.revoke(lease);

    assertThat(db.exists("{keep}/leased")).isFalse();
    assertThat(deadline("keep/elsewhere")).isZero();
    assertInvalid(store().touch(copyFromUtf8("{keep}/timed"), KEEP));
    assertInvalid(store().compareAndSet(A, Optional.empty(), A, KEEP.ifAbsent()));
  }

  @Test
  default void anIncrementKeepsTheDeadlineThatItsFunctionHasSetEvenIfThatHasPassed() {
    BlockingStore<String, String> db = store().blocking();
    db.put("keep/window", "0", PutOptions.ttl(HOUR));
    long future = deadline("keep/window");

    for (long end : List.of(future, 1L)) {
      Written written =
          db.atomically(tx -> {
            tx.put("keep/window", "10", PutOptions.expiresAt(Instant.ofEpochMilli(end)));
            tx.runAtomically(inner -> inner.increment("keep/window", -1));
            assertThat(tx.get("keep/window")).contains("9");
            return tx.written("keep/window");
          });

      assertThat(written.sum()).isEqualTo(9);
      assertThat(db.get("keep/window").orElse("gone")).isEqualTo(end == future ? "9" : "gone");
      assertThat(deadline("keep/window")).isEqualTo(end == future ? future : 0);
    }
    assertInvalid(
        store()
            .atomically(tx -> {
              tx.put("keep/window", "text", PutOptions.expiresAt(Instant.ofEpochMilli(future)));
              tx.increment("keep/window", 1);
              return CompletableFuture.completedFuture(true);
            }));
  }

  @Test
  default void aKeptLifetimeIsThatOfTheEarlierWritesOfTheTransaction() {
    BlockingStore<String, String> db = store().blocking();
    List.of("keep/a", "keep/b", "keep/c").forEach(key -> db.put(key, "0", PutOptions.ttl(HOUR)));

    db.runAtomically(tx -> {
      tx.delete("keep/a");
      tx.increment("keep/b", 1);
      tx.put("keep/new", "0", PutOptions.ttl(HOUR));
      List.of("keep/a", "keep/b", "keep/new").forEach(key -> tx.put(key, "kept", KEEP));
    });
    db.transact(
        Transaction.always()
            .then(
                Transaction.put(copyFromUtf8("keep/c"), A),
                Transaction.put(copyFromUtf8("keep/c"), copyFromUtf8("kept"), KEEP)));

    List<String> keys = List.of("keep/a", "keep/b", "keep/c", "keep/new");
    assertThat(keys).map(db::get).containsOnly(Optional.of("kept"));
    assertThat(keys).map(key -> deadline(key) > 0).containsExactly(false, true, false, true);
  }

  @Test
  default void aTouchOrAnEndAfterTheReadIsNotUndone() {
    BlockingStore<String, String> db = store().blocking();
    db.put("keep/raced", "0", PutOptions.ttl(HOUR));

    extendBeside(db, () -> db.touch("keep/raced", PutOptions.ttl(HOUR.multipliedBy(3))));
    assertThat(db.timeToLive("keep/raced").orElseThrow()).isGreaterThan(HOUR);

    Lease lease = db.grantLease("keep/raced", HOUR);
    db.touch("keep/raced", PutOptions.lease(lease));
    extendBeside(db, () -> db.revoke(lease));
    assertThat(db.exists("keep/raced")).isFalse();
  }

  /** Lets {@code other} run between the read and the commit of a transaction. */
  private static void extendBeside(BlockingStore<String, String> db, Runnable other) {
    CompletableFuture<Void> read = new CompletableFuture<>();
    CompletableFuture<Void> raced = read.thenRunAsync(other, task -> new Thread(task).start());
    db.runAtomically(tx -> {
      tx.get("keep/raced").ifPresent(value -> tx.put("keep/raced", value + "+", KEEP));
      read.complete(null);
      raced.join();
    });
  }

  private long deadline(String key) {
    return store().getResponse(copyFromUtf8(key), ReadLevel.LINEARIZABLE).join().getExpiresAtMs();
  }
}
