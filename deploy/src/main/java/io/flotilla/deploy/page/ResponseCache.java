package io.flotilla.deploy.page;

import io.flotilla.client.AdminClient;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the controller's responses for a second. Each query has at most one call in flight,
 * however many browsers poll. Any thread.
 */
final class ResponseCache {
  /** Slightly less than the page's polling interval. */
  private static final long FRESH_NANOS = 900_000_000L;

  private final Map<ApiQuery, Asked> asked = new ConcurrentHashMap<>();

  private record Asked(long atNanos, CompletableFuture<byte[]> answer) {
    boolean isGood(long nowNanos) {
      return !answer.isDone() || nowNanos - atNanos < FRESH_NANOS;
    }
  }

  CompletionStage<byte[]> to(ApiQuery query, AdminClient admin, long nowNanos) {
    return asked
        .compute(
            query,
            (any, last) ->
                last != null && last.isGood(nowNanos)
                    ? last
                    : new Asked(nowNanos, query.ask(admin)))
        .answer();
  }
}
