package io.flotilla.spring;

import io.flotilla.testkit.FakeFlotilla;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** A running application with cached methods, whose error handler notes failures and goes on. */
final class CachingApplication implements AutoCloseable {
  final List<String> handled = new CopyOnWriteArrayList<>();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  @EnableCaching
  static class Methods {
    @Cacheable("values")
    public String pair(String first, String second) {
      return first + "|" + second;
    }

    @Cacheable(cacheNames = "values", key = "#p0", sync = true)
    public Object sync(Object key, Supplier<Object> body) {
      return body.get();
    }

    @Cacheable(cacheNames = "values", key = "#p0", sync = true)
    public Object syncChecked(Object key, Callable<Object> body) throws Exception {
      return body.call();
    }

    @Cacheable(cacheNames = "values", key = "#p0")
    public CompletableFuture<Object> future(Object key, Supplier<CompletableFuture<Object>> body) {
      return body.get();
    }

    @Cacheable(cacheNames = "values", key = "#p0", sync = true)
    public CompletableFuture<Object> syncFuture(
        Object key, Supplier<CompletableFuture<Object>> body) {
      return body.get();
    }
  }

  private final class Handler extends SimpleCacheErrorHandler implements CachingConfigurer {
    @Override
    public CacheErrorHandler errorHandler() {
      return this;
    }

    @Override
    public void handleCacheGetError(RuntimeException failure, Cache cache, Object key) {
      handled.add("get");
    }

    @Override
    public void handleCachePutError(
        RuntimeException failure, Cache cache, Object key, Object value) {
      handled.add("put");
    }
  }

  CachingApplication(boolean usesSpringsCache, String... properties) {
    TestPropertyValues.of("flotilla.test-kit=fake").and(properties).applyTo(context);
    context.registerBean(CachingConfigurer.class, Handler::new);
    context.register(Methods.class);
    if (usesSpringsCache) {
      context.registerBean(CacheManager.class, () -> new ConcurrentMapCacheManager());
    } else {
      context.register(Starter.class);
    }
    context.refresh();
  }

  @ImportAutoConfiguration({FlotillaAutoConfiguration.class, FlotillaCacheAutoConfiguration.class})
  static class Starter {}

  Methods methods() {
    return context.getBean(Methods.class);
  }

  Cache cache(String name) {
    return context.getBean(CacheManager.class).getCache(name);
  }

  FakeFlotilla fake() {
    return context.getBean(FakeFlotilla.class);
  }

  @Override
  public void close() {
    context.close();
  }
}
