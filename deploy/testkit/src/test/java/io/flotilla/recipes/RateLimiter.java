package io.flotilla.recipes;

import static com.google.protobuf.ByteString.copyFromUtf8;

import io.flotilla.client.KeyValueStore;
import java.time.Duration;

/** Allows each caller {@code limit} calls in a window that starts with its first call. */
record RateLimiter(KeyValueStore store, long limit, Duration window) {
  /** The counter gets its TTL as it is created, so a crash cannot leave one that never ends. */
  boolean allow(String caller) {
    return store.increment(copyFromUtf8("rate/" + caller), 1, window).join() <= limit;
  }
}
