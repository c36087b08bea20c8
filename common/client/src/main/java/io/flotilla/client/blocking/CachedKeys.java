package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.coordination.PrefixCache;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A copy of the keys with a prefix, which a watch keeps fresh. It is a {@link PrefixCache} with the
 * codecs of its store. Reads make no call. Thread-safe.
 */
public final class CachedKeys<K, V> implements AutoCloseable {
  private final PrefixCache cache;
  private final KeyspaceLayout<K, V> layout;
  private final Waits waits;

  CachedKeys(PrefixCache cache, KeyspaceLayout<K, V> layout, Waits waits) {
    this.cache = cache;
    this.layout = layout;
    this.waits = waits;
  }

  /** The last known value of {@code key}, which is the same key as in the store. */
  public Optional<V> get(K key) {
    ByteString row = layout.key(key);
    return cache.get(row).map(value -> layout.valueOf(row, value));
  }

  /** All rows, in the order of their keys. */
  public Stream<Row<K, V>> rows() {
    return cache.rows().entrySet().stream()
        .map(row -> new Row<>(layout, row.getKey(), row.getValue()));
  }

  /**
   * Waits until the copy has every write that was acknowledged before this call. See {@link
   * PrefixCache#catchUp}.
   */
  public void catchUp(Duration timeout) {
    waits.read(() -> cache.catchUp(timeout));
  }

  /** Tells {@code listener} of each key that has changed in the copy. It must not block. */
  public void onChange(Consumer<K> listener) {
    cache.onChange(key -> listener.accept(layout.keyOf(key)));
  }

  @Override
  public void close() {
    cache.close();
  }
}
