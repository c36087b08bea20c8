package io.flotilla.spring;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.PutOptions;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.cache.support.NullValue;

/** One of Spring's caches. A cached null is stored as no bytes. */
final class FlotillaCache extends AbstractValueAdaptingCache {
  private final String name;
  private final BlockingStore<String, Object> rows;
  private final PutOptions lifetime;
  private final Map<String, FutureTask<Optional<Object>>> loading = new ConcurrentHashMap<>();

  FlotillaCache(
      String name, BlockingStore<?, ?> store, String prefix, Codec<Object> values, Duration ttl) {
    super(/* allowNullValues= */ true);
    this.name = name;
    this.lifetime = PutOptions.ttl(ttl);
    Codec<Object> withNull =
        Codec.of(
            value -> value instanceof NullValue ? new byte[0] : values.encode(value).toByteArray(),
            bytes ->
                bytes.length == 0 ? NullValue.INSTANCE : values.decode(ByteString.copyFrom(bytes)));
    this.rows = store.typed(prefix, Codec.TEXT, withNull);
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public Object getNativeCache() {
    return rows;
  }

  /** An entry that an older version of the application wrote may be unreadable. That is a miss. */
  @Override
  protected @Nullable Object lookup(Object key) {
    try {
      return rows.get(text(key)).orElse(null);
    } catch (FlotillaException failure) {
      if (failure.code() == Code.UNREADABLE) {
        return null;
      }
      throw failure;
    }
  }

  /** The threads of this process that miss the same key share one load. */
  @Override
  @SuppressWarnings("unchecked")
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    FutureTask<Optional<Object>> own =
        new FutureTask<>(() -> Optional.ofNullable(load(key, loader)));
    ValueWrapper hit = get(key);
    if (hit != null) {
      return (T) hit.get();
    }
    FutureTask<Optional<Object>> shared = loading.computeIfAbsent(text(key), any -> own);
    try {
      shared.run();
      return (T) shared.get().orElse(null);
    } catch (ExecutionException failed) {
      throw new ValueRetrievalException(key, loader, failed.getCause());
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new ValueRetrievalException(key, loader, interrupt);
    } finally {
      loading.remove(text(key), own);
    }
  }

  /** Looks again, because another thread's load may have ended since the miss. */
  private @Nullable Object load(Object key, Callable<?> loader) throws Exception {
    ValueWrapper hit = get(key);
    if (hit != null) {
      return hit.get();
    }
    Object value = loader.call();
    put(key, value);
    return value;
  }

  /**
   * After a miss, Spring runs the method on the thread that completes this, so not the client's.
   */
  @Override
  public CompletableFuture<?> retrieve(Object key) {
    return CompletableFuture.supplyAsync(() -> get(key));
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    return CompletableFuture.supplyAsync(() -> get(key, () -> loader.get().get()));
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    rows.put(text(key), toStoreValue(value), lifetime);
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    return rows.put(text(key), toStoreValue(value), lifetime.ifAbsent()).stored() ? null : get(key);
  }

  @Override
  public void evict(Object key) {
    rows.delete(text(key));
  }

  @Override
  public boolean evictIfPresent(Object key) {
    return rows.delete(text(key));
  }

  @Override
  public void clear() {
    rows.deleteEverything();
  }

  /** The text of {@link Object#toString} differs between processes, and may match another key's. */
  private static String text(Object key) {
    String text = key.toString();
    if (text.equals(key.getClass().getName() + "@" + Integer.toHexString(key.hashCode()))) {
      throw new FlotillaException(
          Code.INVALID_ARGUMENT, "a cache key needs its own toString: " + key.getClass().getName());
    }
    return text;
  }
}
