package io.flotilla.spring;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Internals;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.PutOptions;
import io.flotilla.client.PutResult;
import io.flotilla.client.atomically.CurrentRun;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.cache.support.NullValue;

/**
 * One of Spring's caches. A cached null is stored as no bytes.
 *
 * <p>In the function of a transaction, a value may come from writes that are rolled back. So it is
 * stored only after the commit, and no other thread shares its load. An eviction there is repeated
 * after the commit, because another thread may have cached the old value again.
 */
final class FlotillaCache extends AbstractValueAdaptingCache {
  static {
    Internals.exportTo(FlotillaCache.class);
  }

  private static final int PUT_IF_ABSENT_TRIES_MAX = 16;

  private final String name;
  private final String prefix;
  private final Codec<Object> values;
  private final BlockingStore<String, Object> rows;
  private final BlockingStore<String, ByteString> encoded;
  private final PutOptions lifetime;
  private final Supplier<CacheErrorHandler> errors;
  private final SharedLoads loads = new SharedLoads();

  FlotillaCache(
      String name,
      BlockingStore<?, ?> store,
      String prefix,
      Codec<Object> values,
      Duration ttl,
      Supplier<CacheErrorHandler> errors) {
    super(/* allowNullValues= */ true);
    this.name = name;
    this.prefix = prefix;
    this.lifetime = PutOptions.ttl(ttl);
    this.errors = errors;
    this.values =
        Codec.of(
            value -> value instanceof NullValue ? new byte[0] : values.encode(value).toByteArray(),
            bytes ->
                bytes.length == 0 ? NullValue.INSTANCE : values.decode(ByteString.copyFrom(bytes)));
    this.rows = store.typed(prefix, Codec.TEXT, this.values);
    this.encoded = store.typed(prefix, Codec.TEXT, Codec.BYTE_STRING);
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public Object getNativeCache() {
    return rows;
  }

  @Override
  protected @Nullable Object lookup(Object key) {
    return read(text(key)).orElse(null);
  }

  /** Spring gives its error handler every failure but those of the loader, which are wrapped. */
  @Override
  public <T> @Nullable T get(Object key, Callable<T> loader) {
    String text = text(key);
    if (CurrentRun.get().isPresent()) {
      return given(read(text).orElseGet(() -> putAfterCommit(key, call(key, loader))));
    }
    return given(loads.get(text, () -> read(text), load -> keep(key, load, call(key, loader))));
  }

  /**
   * After a miss, Spring runs the method on the thread that completes this, so not the client's.
   */
  @Override
  public CompletableFuture<?> retrieve(Object key) {
    return CompletableFuture.supplyAsync(() -> get(key), SharedLoads.STEPS);
  }

  @Override
  public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
    return CompletableFuture.completedFuture(key)
        .thenApply(this::text)
        .thenCompose(text ->
            loads.retrieve(
                text,
                () -> read(text),
                load ->
                    loader
                        .get()
                        .thenApplyAsync(value -> keep(key, load, value), SharedLoads.STEPS)))
        .thenApply(this::<T>given);
  }

  @Override
  public void put(Object key, @Nullable Object value) {
    String text = text(key);
    Object stored = toStoreValue(value);
    rows.afterCommit(() -> {
      loads.outdate(text);
      write(text, stored);
    });
  }

  private Object putAfterCommit(Object key, @Nullable Object value) {
    put(key, value);
    return toStoreValue(value);
  }

  @Override
  public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
    String text = text(key);
    Optional<ByteString> bytes = encode(toStoreValue(value));
    if (bytes.isEmpty()) {
      return get(key);
    } else if (CurrentRun.get().isPresent()) {
      ValueWrapper present = get(key);
      if (present == null) {
        rows.afterCommit(() -> putIfAbsent(key, value));
      }
      return present;
    }
    long version = 0;
    for (int i = 0; i < PUT_IF_ABSENT_TRIES_MAX; i++) {
      PutOptions options = lifetime.ifVersion(version);
      PutResult put = encoded.put(text, bytes.get(), options);
      Optional<Object> present = put.stored() ? Optional.empty() : read(text);
      if (put.stored() || present.isPresent()) {
        return toValueWrapper(present.orElse(null));
      }
      // The entry that was in the way is unreadable, or has ended.
      version = put.version();
    }
    throw new FlotillaException(Code.BUSY, "other writers keep changing the entry of the cache");
  }

  @Override
  public void evict(Object key) {
    evictIfPresent(key);
  }

  @Override
  public boolean evictIfPresent(Object key) {
    String text = text(key);
    return nowAndAfterCommit(() -> {
      loads.outdate(text);
      return rows.delete(text);
    });
  }

  @Override
  public void clear() {
    invalidate();
  }

  @Override
  public boolean invalidate() {
    return nowAndAfterCommit(() -> {
      loads.outdateAll();
      return rows.deleteEverything() > 0;
    });
  }

  private static boolean nowAndAfterCommit(BooleanSupplier eviction) {
    CurrentRun.get()
        .ifPresent(run ->
            run.afterCommit(() -> {
              var _ = eviction.getAsBoolean();
            }));
    return CurrentRun.apart(eviction::getAsBoolean);
  }

  private String text(Object key) {
    return CacheKeys.text(prefix, key);
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  private <T> @Nullable T given(Object stored) {
    return (T) fromStoreValue(stored);
  }

  private static @Nullable Object call(Object key, Callable<?> loader) {
    try {
      return loader.call();
    } catch (Exception failure) {
      throw new ValueRetrievalException(key, loader, failure);
    }
  }

  /**
   * Stores what a loader has returned. If a failure of that went through Spring, its handler would
   * take it for a failed read, and the method would run a second time.
   */
  private Object keep(Object key, SharedLoads.Load load, @Nullable Object value) {
    Object stored = toStoreValue(value);
    try {
      if (load.isCurrent()) {
        write(load.text, stored);
        // An eviction that began during the write may have reached the cluster before it.
        if (!load.isCurrent()) {
          rows.delete(load.text);
        }
      }
    } catch (FlotillaException failure) {
      errors.get().handleCachePutError(failure, this, key, value);
    }
    return stored;
  }

  /** An entry that an older version of the application wrote may be unreadable. That is a miss. */
  private Optional<Object> read(String text) {
    try {
      return CurrentRun.apart(() -> rows.get(text));
    } catch (FlotillaException failure) {
      if (failure.code() == Code.UNREADABLE) {
        return Optional.empty();
      }
      throw failure;
    }
  }

  /** A value that cannot be stored still replaces the one before it. */
  private void write(String text, Object stored) {
    try {
      encode(stored)
          .ifPresentOrElse(bytes -> encoded.put(text, bytes, lifetime), () -> rows.delete(text));
    } catch (FlotillaException failure) {
      if (failure.code() == Code.INVALID_ARGUMENT || failure.code() == Code.NO_SPACE) {
        rows.delete(text);
      }
      throw failure;
    }
  }

  /** Empty for a value that the codec turns into no bytes, because it would come back as null. */
  private Optional<ByteString> encode(Object stored) {
    try {
      return Optional.of(values.encode(stored))
          .filter(bytes -> !bytes.isEmpty() || stored instanceof NullValue);
    } catch (Exception failure) {
      throw new FlotillaException(
          Code.INVALID_ARGUMENT, "the codec cannot write the value: " + failure, failure);
    }
  }
}
