package io.flotilla.testkit;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.FencedLock;
import io.flotilla.client.coordination.HeldLock;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** The part of {@link StoreContract} about the lock with the JDK's interface. */
interface FencedLockContract {
  KeyValueStore store();

  KeyValueStore storeToClose();

  @Test
  default void aThreadTakesItsLockAgainThroughAnyObjectOfItsClient() throws Exception {
    BlockingStore<String, String> store = store().blocking();
    FencedLock lock = store.reentrantLock("again/one");
    FencedLock same =
        store
            .withDeadline(Duration.ofMinutes(1))
            .typed("again/", Codec.TEXT, Codec.LONG)
            .reentrantLock("one");
    lock.lock();
    same.lockInterruptibly();

    assertThat(same.held().token()).isEqualTo(store.leader("again/one").orElseThrow().token());
    assertThatThrownBy(store.reentrantLock("one")::held)
        .isInstanceOf(IllegalMonitorStateException.class);
    try (KeyValueStore other = storeToClose()) {
      assertThat(other.blocking().reentrantLock("again/one").tryLock()).isFalse();
    }
    lock.unlock();
    assertThat(Task.start(lock::tryLock).result.get()).isFalse();
    assertThatThrownBy(Task.start(() -> unlocked(lock)).result::get)
        .hasCauseInstanceOf(IllegalMonitorStateException.class);
    same.unlock();
    assertThat(store.leader("again/one")).isEmpty();
    assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
  }

  @Test
  default void eachCallTellsAThreadOfItsLossAndItCanThenWinAgain() throws Exception {
    BlockingStore<String, String> store = store().blocking();
    FencedLock lock = store.reentrantLock("losing");

    long first = takeAndLose(lock);
    assertThatThrownBy(() -> store.runAtomically(tx -> tx.fence(lock.held())))
        .matches(FencedLockContract::isLoss);
    assertThatThrownBy(lock::unlock)
        .isInstanceOf(IllegalMonitorStateException.class)
        .hasMessageContaining("losing was lost");
    takeAndLose(lock);
    assertThat(lock.tryLock(1, MINUTES)).isFalse();
    takeAndLose(lock);
    assertThatThrownBy(lock::lock).matches(FencedLockContract::isLoss);

    lock.lock();
    assertThat(lock.held().token()).isGreaterThan(first);
    lock.unlock();
    assertThat(store.leader("losing")).isEmpty();
  }

  @Test
  default void anInterruptEndsOnlyTheWaitsThatDeclareIt() throws Exception {
    FencedLock lock = store().blocking().reentrantLock("interrupts");
    Thread.currentThread().interrupt();
    assertThat(lock.tryLock()).isTrue();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    Task<Boolean> timed =
        Task.start(() -> {
          assertThatThrownBy(() -> lock.tryLock(Long.MAX_VALUE, MINUTES))
              .isInstanceOf(InterruptedException.class);
          return Thread.interrupted();
        });
    Task<Boolean> stubborn =
        Task.start(() -> {
          lock.lock();
          lock.unlock();
          return Thread.interrupted();
        });
    while (store().blocking().count(Range.prefix("interrupts/{lock")) < 3) {
      Thread.yield();
    }

    timed.thread.interrupt();
    stubborn.thread.interrupt();

    assertThat(timed.result.get()).as("the interrupt is still set").isFalse();
    assertThat(stubborn.result).isNotDone();
    lock.unlock();
    assertThat(stubborn.result.get()).as("the interrupt is still set").isTrue();
  }

  private long takeAndLose(FencedLock lock) {
    lock.lock();
    HeldLock held = lock.held();
    long token = held.token();
    store().delete(held.fence().getKey()).join();
    held.lost().join();
    return token;
  }

  private static boolean unlocked(FencedLock lock) {
    lock.unlock();
    return true;
  }

  private static boolean isLoss(Throwable thrown) {
    return thrown instanceof FlotillaException failure && failure.code() == Code.LEASE_EXPIRED;
  }

  /** Work on a thread of its own. */
  record Task<T>(Thread thread, FutureTask<T> result) {
    static <T> Task<T> start(Callable<T> work) {
      FutureTask<T> result = new FutureTask<>(work);
      Thread thread = new Thread(result);
      thread.start();
      return new Task<>(thread, result);
    }
  }
}
