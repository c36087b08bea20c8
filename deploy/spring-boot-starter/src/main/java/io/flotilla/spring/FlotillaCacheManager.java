package io.flotilla.spring;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.blocking.Codec;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.cache.support.AbstractCacheManager;

/** Keeps each cache below a prefix of its own, and creates it at its first use. */
public final class FlotillaCacheManager extends AbstractCacheManager implements BeanFactoryAware {
  private static final Duration TTL_MAX = Duration.ofDays(3650);

  private final KeyValueStore store;
  private final String prefix;
  private final Codec<Object> values;
  private final Duration ttl;
  private final Map<String, Duration> ttls;
  private volatile Supplier<CacheErrorHandler> errors = SimpleCacheErrorHandler::new;

  /**
   * A manager whose keys are {@code prefix}, the name of the cache, a slash and the entry's key.
   * The prefix must not be empty.
   */
  public FlotillaCacheManager(
      KeyValueStore store, String prefix, Codec<Object> values, Duration ttl) {
    this(store, prefix, values, ttl, Map.of());
  }

  /**
   * The same, but the caches that {@code ttls} names have their own time to live. A name may be
   * given in lower case, as the variables of the environment give it.
   */
  public FlotillaCacheManager(
      KeyValueStore store,
      String prefix,
      Codec<Object> values,
      Duration ttl,
      Map<String, Duration> ttls) {
    FlotillaProperties.require(
        !prefix.isEmpty(),
        "the prefix of the caches must not be empty, or clearing one would remove other keys");
    requireValid("a cache", ttl);
    ttls.forEach((name, own) -> requireValid("the cache " + name, own));
    this.store = store;
    this.prefix = prefix;
    this.values = values;
    this.ttl = ttl;
    this.ttls = Map.copyOf(ttls);
  }

  /** Spring calls this. The caches report a loaded value that they cannot store to its handler. */
  @Override
  public void setBeanFactory(BeanFactory beans) {
    errors =
        () -> {
          CacheAspectSupport aspect = beans.getBeanProvider(CacheAspectSupport.class).getIfUnique();
          return aspect == null ? new SimpleCacheErrorHandler() : aspect.getErrorHandler();
        };
  }

  @Override
  protected Collection<Cache> loadCaches() {
    return List.of();
  }

  @Override
  protected Cache getMissingCache(String name) {
    FlotillaProperties.require(
        StandardCharsets.UTF_8.newEncoder().canEncode(name),
        "the name of a cache must not contain half of a surrogate pair");
    // Without the encoding, clearing the cache "a" would also clear the cache "a/b".
    String own = prefix + URLEncoder.encode(name, StandardCharsets.UTF_8) + "/";
    Duration lifetime =
        ttls.getOrDefault(name, ttls.getOrDefault(name.toLowerCase(Locale.ROOT), ttl));
    return new FlotillaCache(name, store.blocking(), own, values, lifetime, () -> errors.get());
  }

  private static void requireValid(String cache, Duration ttl) {
    FlotillaProperties.require(
        ttl.compareTo(Duration.ofMillis(1)) >= 0 && ttl.compareTo(TTL_MAX) <= 0,
        "the time to live of " + cache + " must be from 1 ms to 10 years");
  }
}
