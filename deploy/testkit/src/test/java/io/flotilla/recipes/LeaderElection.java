package io.flotilla.recipes;

import java.util.Optional;
import java.util.function.Predicate;

/** Elects one of several processes. The leader holds a lock whose value is its name. */
record LeaderElection(FencedLock lock) {
  /** Each leader has a higher term than the previous one. */
  record Leader(String name, long term) {}

  /**
   * Waits to be elected. Then repeats {@code step} until it returns false or the leadership is
   * lost. A step must take less than the lock's TTL, and fence its writes with the hold.
   */
  void lead(String name, Predicate<FencedLock.Hold> step) {
    FencedLock.Hold hold = lock.acquire(name);
    try {
      boolean isLeading = true;
      while (isLeading) {
        isLeading = step.test(hold) && lock.renew(hold);
      }
    } finally {
      lock.release(hold);
    }
  }

  Optional<Leader> leader() {
    return lock.store()
        .getVersioned(lock.key())
        .join()
        .map(row -> new Leader(row.value().toStringUtf8(), row.version()));
  }
}
