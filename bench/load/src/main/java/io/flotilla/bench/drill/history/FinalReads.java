package io.flotilla.bench.drill.history;

import io.flotilla.sim.history.OpStatus;
import io.flotilla.sim.history.Operation;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Reads every key after a load has ended, to reveal lost writes. A failed read is retried until no
 * read has succeeded for a minute. Owned by the load's loop.
 */
final class FinalReads {
  private static final long SILENCE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private final ArrayDeque<String> keys;
  private long answeredNanos;
  private int unread;

  FinalReads(List<String> keys, long nowNanos) {
    this.keys = new ArrayDeque<>(keys);
    this.answeredNanos = nowNanos;
    this.unread = keys.size();
  }

  /** The next key to read; empty when reading is over. */
  Optional<String> next(long nowNanos) {
    return nowNanos - answeredNanos < SILENCE_NANOS_MAX
        ? Optional.ofNullable(keys.poll())
        : Optional.empty();
  }

  void ended(Operation read, long nowNanos) {
    if (read.status() == OpStatus.OK) {
      unread--;
      answeredNanos = nowNanos;
    } else {
      keys.add(read.key());
    }
  }

  /** The number of keys not read successfully. */
  int unread() {
    return unread;
  }
}
