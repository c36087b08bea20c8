package io.flotilla.bench.drill.history;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * What a drill adds to the plain {@link RecordedLoad}.
 *
 * @param rate the requests per second of all clients, instead of their pause
 * @param valueBytes the size of the values that are put
 */
public record LoadExtras(
    OptionalInt rate,
    OptionalInt valueBytes,
    Optional<Transactions> transactions,
    Request.Watcher watcher) {
  static final LoadExtras NONE =
      new LoadExtras(
          OptionalInt.empty(), OptionalInt.empty(), Optional.empty(), Request.Watcher.NONE);

  /** Transactions that are checked outside the history. */
  public interface Transactions {
    /** Starts one, without blocking. */
    CompletableFuture<?> start(boolean isRead, RandomGenerator random);
  }
}
