package io.flotilla.client.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

final class PendingLimitTest {
  private final BlockingQueue<String> ends = new LinkedBlockingQueue<>();

  @Test
  void pendingCallsAreLimitedByCountAndBytes() {
    PendingLimit pending = new PendingLimit(3, 100);
    assertThat(pending.tryAcquire(60)).isTrue();
    assertThat(pending.tryAcquire(41)).isFalse();
    assertThat(pending.tryAcquire(40)).isTrue();
    assertThat(pending.tryAcquire(0)).isTrue();
    assertThat(pending.tryAcquire(0)).isFalse();
    pending.release(60);
    assertThat(pending.tryAcquire(61)).isFalse();
    assertThat(pending.tryAcquire(60)).isTrue();
  }

  @Test
  void waitersGoOnInTheirOrderAndANewcomerCannotOvertakeThem() throws InterruptedException {
    PendingLimit pending = new PendingLimit(100, 100);
    pending.acquire(0, 1);
    for (int number = 0; number < 20; number++) {
      waiter(pending, "waiter " + number, 1);
    }

    for (int number = 0; number < 20; number++) {
      pending.release(0);
      waiter(pending, "newcomer", 1);
      assertThat(ends.take()).isEqualTo("waiter " + number);
    }
    for (int number = 0; number < 20; number++) {
      pending.release(0);
      assertThat(ends.take()).isEqualTo("newcomer");
    }
  }

  @Test
  void aSmallWindowDoesNotHoldUpALargeOneAndAnInterruptEndsItsWait() throws InterruptedException {
    PendingLimit pending = new PendingLimit(2, 100);
    pending.force(0);
    pending.force(0);
    Thread small = waiter(pending, "small", 1);
    waiter(pending, "large", 2);

    pending.release(0);
    assertThat(ends.take()).isEqualTo("large");
    small.interrupt();
    assertThat(ends.take()).isEqualTo("small was interrupted");

    pending.release(0);
    pending.release(0);
    assertThat(pending.tryAcquire(0) && pending.tryAcquire(0)).isTrue();
  }

  /** Returns when the thread waits or has ended. */
  private Thread waiter(PendingLimit pending, String name, int window) {
    Thread thread =
        new Thread(() -> {
          try {
            pending.acquire(0, window);
            ends.add(name);
          } catch (InterruptedException interrupt) {
            ends.add(name + " was interrupted");
          }
        });
    thread.start();
    while (thread.isAlive() && LockSupport.getBlocker(thread) == null) {
      Thread.yield();
    }
    return thread;
  }
}
