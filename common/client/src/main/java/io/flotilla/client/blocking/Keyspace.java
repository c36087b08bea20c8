package io.flotilla.client.blocking;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.atomically.CurrentRun;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a {@link BlockingStore} and a {@link Tx} have in common. A method that takes this type works
 * by itself, and as a part of its caller's transaction. It writes through {@link #atomically}, so
 * its reads and writes belong together in both cases.
 *
 * <pre>{@code
 * void charge(Keyspace<String, Long> accounts, String name) {
 *   accounts.runAtomically(tx -> tx.put(name, tx.get(name).orElseThrow() - 1));
 * }
 * }</pre>
 */
public sealed interface Keyspace<K, V> permits BlockingStore, Tx {
  /** Reads {@code key}. The result is empty if the key is absent. */
  Optional<V> get(K key);

  /** Reads many keys side by side. The result has those that exist, in the same order. */
  Map<K, V> getAll(Collection<K> keys);

  /** Whether {@code key} exists. */
  boolean exists(K key);

  /** The rows of {@code range}. */
  Stream<Row<K, V>> scan(Range range);

  /** Runs {@code function} as a transaction of a store, or as a part of a {@link Tx}. */
  <T> T atomically(Function<Tx<K, V>, T> function);

  /** Like {@link #atomically}, for a function without a result. */
  default void runAtomically(Consumer<Tx<K, V>> function) {
    atomically(tx -> {
      function.accept(tx);
      return true;
    });
  }

  /**
   * Runs {@code action} after the commit of the transaction that is running on this thread, and at
   * once if there is none. Use it for what a rollback cannot undo.
   */
  default void afterCommit(Runnable action) {
    CurrentRun.get().ifPresentOrElse(run -> run.afterCommit(action), action);
  }

  /**
   * The keys of another store of the same client, in the same transaction if this is one.
   *
   * @throws FlotillaException INVALID_ARGUMENT for a store of another client
   */
  <L, W> Keyspace<L, W> on(BlockingStore<L, W> other);
}
