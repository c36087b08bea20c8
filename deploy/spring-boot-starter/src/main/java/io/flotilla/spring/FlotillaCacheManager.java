package io.flotilla.spring;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.blocking.Codec;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import org.springframework.cache.Cache;
import org.springframework.cache.support.AbstractCacheManager;

/** Keeps each cache below a prefix of its own, and creates it at its first use. */
public final class FlotillaCacheManager extends AbstractCacheManager {
  private static final Duration TTL_MAX = Duration.ofDays(3650);

  private final KeyValueStore store;
  private final String prefix;
  private final Codec<Object> values;
  private final Duration ttl;

  /**
   * A manager whose keys are {@code prefix}, the name of the cache, a slash and the entry's key.
   */
  public FlotillaCacheManager(
      KeyValueStore store, String prefix, Codec<Object> values, Duration ttl) {
    if (ttl.compareTo(Duration.ofMillis(1)) < 0 || ttl.compareTo(TTL_MAX) > 0) {
      throw new FlotillaException(
          Code.INVALID_ARGUMENT, "the time to live of a cache must be from 1 ms to 10 years");
    }
    this.store = store;
    this.prefix = prefix;
    this.values = values;
    this.ttl = ttl;
  }

  @Override
  protected Collection<Cache> loadCaches() {
    return List.of();
  }

  @Override
  protected Cache getMissingCache(String name) {
    // Without the encoding, clearing the cache "a" would also clear the cache "a/b".
    String own = prefix + URLEncoder.encode(name, StandardCharsets.UTF_8) + "/";
    return new FlotillaCache(name, store.blocking(), own, values, ttl);
  }
}
