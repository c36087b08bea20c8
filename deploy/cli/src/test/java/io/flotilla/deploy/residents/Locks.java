package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.Transaction;
import io.flotilla.client.coordination.HeldLock;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds a lock through each event, and takes it anew in each round. Its fenced writes succeed
 * exactly as long as nobody else can have the lock, and a lost lock becomes free.
 */
final class Locks implements Resident {
  private static final String NAME = Home.PREFIX + "locks/leader";

  /** Longer than a lock's key, also a restored one, outlives its holder. */
  private static final Duration WAIT = Duration.ofMinutes(1);

  private Optional<HeldLock> held = Optional.empty();

  @Override
  public void work(Home home, int round) {
    if (held.isPresent()) {
      home.await(held.get().release());
    }
    held = tryLock(home, WAIT);
    assertThat(held).as("the lock").isPresent();
  }

  @Override
  public Fate judge(Home home) {
    HeldLock lock = held.orElseThrow();
    boolean passesFence = home.store().transact(Transaction.when(lock.fence())).succeeded();
    Optional<HeldLock> rival = tryLock(home, passesFence ? Duration.ZERO : WAIT);
    assertThat(rival.isPresent()).as("a rival gets the lock").isEqualTo(!passesFence);
    if (passesFence) {
      assertThat(lock.isHeld()).as("the holder knows that it has the lock").isTrue();
      return Fate.KEPT;
    }
    held = rival;
    return Fate.LOST;
  }

  private static Optional<HeldLock> tryLock(Home home, Duration wait) {
    return home.await(home.client().coordination().withTtl(home.lockTtl()).tryLock(NAME, wait));
  }
}
