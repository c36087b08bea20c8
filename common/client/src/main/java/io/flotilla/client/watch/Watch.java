package io.flotilla.client.watch;

import io.flotilla.client.Internal;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The changes of a key or a prefix: each once, and those of one shard in order. A watch has no
 * deadline, and waits while the cluster is unreachable. Thread-safe.
 */
public interface Watch extends AutoCloseable {
  /**
   * The next changes, at least one. Fails with {@code TOO_OLD} if the cluster no longer has them.
   * Every failure ends the watch.
   *
   * <p>The future takes changes only while it is awaited: by a thread in {@code get} or {@code
   * join}, by a poll such as {@code getNow}, or by a dependent stage. After a timeout, interrupt or
   * cancellation of the future or of its last stage, the changes stay for the next wait, on this
   * future or a new one.
   *
   * <p>The stages of other futures, such as {@code anyOf}, do not report their timeouts. Changes
   * that reach only such a stage count as taken once you read their list or look at this future.
   * Otherwise the next call of this method returns them again.
   */
  CompletableFuture<List<KeyChange>> next();

  /**
   * Where to resume. It passes returned changes only after {@link #next} is called again, and
   * advances while that call waits.
   */
  WatchToken token();

  /**
   * Completes when all changes up to {@code goal} are ready for {@link #next}; never if the watch
   * ends first. Without this call, a shard that has changed only in other keys is reported after
   * seconds. The default suits a watch that is never behind.
   */
  @Internal
  default CompletableFuture<?> hurry(WatchToken goal) {
    return CompletableFuture.allOf();
  }

  /** Ends the watch, and fails calls of {@link #next} with {@code UNAVAILABLE}. Idempotent. */
  @Override
  void close();
}
