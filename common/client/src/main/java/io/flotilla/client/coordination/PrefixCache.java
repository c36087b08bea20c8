package io.flotilla.client.coordination;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.request.Requests;
import io.flotilla.client.request.Utf8;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * A copy of all keys with a prefix, which a watch keeps fresh. Reads make no call. A key never goes
 * back to an older state, but the copy lags behind the cluster, in an outage for as long as that
 * lasts, and it may show a part of a transaction. Thread-safe.
 */
public final class PrefixCache implements AutoCloseable {
  /** Only the {@link CacheLoader} changes them. */
  final NavigableMap<ByteString, VersionedValue> rows =
      new ConcurrentSkipListMap<>(KeyOrder.UNSIGNED);

  final List<Consumer<ByteString>> listeners = new CopyOnWriteArrayList<>();

  /** Completes with the reason why the copy is no longer kept fresh. */
  final CompletableFuture<FlotillaException> ended = new CompletableFuture<>();

  private final ByteString prefix;
  private final CatchUps catchUps;

  PrefixCache(ByteString prefix, CatchUps catchUps) {
    this.prefix = prefix;
    this.catchUps = catchUps;
  }

  /** The value of a key, as text. The key includes the prefix. */
  public Optional<String> get(String key) {
    return get(Utf8.encode(key)).map(ByteString::toStringUtf8);
  }

  /** The value of a key, which includes the prefix. */
  public Optional<ByteString> get(ByteString key) {
    if (!key.startsWith(prefix)) {
      throw Requests.invalid("the key does not start with the prefix of the cache");
    }
    return Optional.ofNullable(rows().get(key)).map(row -> row.valueOf(key));
  }

  /**
   * All keys in their order. The map follows later changes.
   *
   * @throws FlotillaException if the cache is closed or cannot go on, as after the loss of a right
   */
  public NavigableMap<ByteString, VersionedValue> rows() {
    if (ended.isDone()) {
      FlotillaException cause = ended.join();
      throw new FlotillaException(cause.code(), String.valueOf(cause.getMessage()), cause);
    }
    return Collections.unmodifiableNavigableMap(rows);
  }

  /**
   * Completes when the copy has every write that was acknowledged before this call, by any client:
   * also deletes, and all parts of transactions. It costs a scan of one row in each group, and
   * fails with UNAVAILABLE after {@code timeout}.
   */
  public CompletableFuture<Void> catchUp(Duration timeout) {
    return catchUps.add(timeout);
  }

  /** Tells {@code listener} of each key that has changed in the copy. It must not block. */
  public void onChange(Consumer<ByteString> listener) {
    listeners.add(listener);
  }

  @Override
  public void close() {
    ended.complete(FlotillaException.closed("the cache is closed"));
  }
}
