package io.flotilla.client.watch;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The changes of a key or a prefix: each once, and those of one shard in order. A watch has no
 * deadline, and waits while the cluster is unreachable. Thread-safe.
 */
public interface Watch extends AutoCloseable {
  /**
   * The next changes, at least one. Fails with {@code TOO_OLD} if the cluster no longer has them.
   * Every failure ends the watch. A future that was cancelled or completed by the caller, for
   * example with {@code orTimeout}, consumes no change.
   */
  CompletableFuture<List<KeyChange>> next();

  /**
   * Where to resume. It passes returned changes only after {@link #next} is called again, and
   * advances while that call waits.
   */
  WatchToken token();

  /** Ends the watch, and fails calls of {@link #next} with {@code UNAVAILABLE}. Idempotent. */
  @Override
  void close();
}
