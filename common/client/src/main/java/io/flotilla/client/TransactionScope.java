package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.client.atomically.RunKeys;
import io.flotilla.client.request.FirstRows;
import io.flotilla.client.request.Utf8;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The reads and writes of one run of {@link KeyValueStore#atomically}. Thread-safe.
 *
 * <p>Writes are buffered until the run ends: when the function's stage, every read and every stage
 * of a read are complete. After that, all methods throw {@link IllegalStateException}. Strings are
 * encoded as UTF-8, and one with half of a surrogate pair throws INVALID_ARGUMENT.
 */
public final class TransactionScope {
  private final RunKeys keys;

  private TransactionScope(RunKeys keys) {
    this.keys = keys;
  }

  /** Adapts an application's function to the keys of a run. */
  static <R> Function<RunKeys, R> around(Function<TransactionScope, R> function) {
    return keys -> function.apply(new TransactionScope(keys));
  }

  /** Executes {@code code} as a part of this run, so that its transactions join the run. */
  @Internal
  public <T> T asCurrent(Supplier<T> code) {
    return keys.asCurrent(code);
  }

  /**
   * Reads {@code key} as this run's earlier writes left it. The store is asked once for each key.
   */
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    return keys.read(key, value -> value);
  }

  /** Reads text. */
  public CompletableFuture<Optional<String>> get(String key) {
    return keys.read(Utf8.encode(key), ByteString::toStringUtf8);
  }

  /** Reads many keys in one round trip. The result has those that exist, in the same order. */
  public CompletableFuture<Map<ByteString, ByteString>> getAll(Collection<ByteString> all) {
    return keys.readAll(all);
  }

  /** The stored version of {@code key}, or 0 if it is absent. This counts as a read of the key. */
  public CompletableFuture<Long> version(ByteString key) {
    return keys.version(key);
  }

  /**
   * Reads a page of a range within one {@code {tag}}, as this run's earlier writes left it. Those
   * keys have version 0. The run commits only if no key was created, changed or removed in the part
   * of the range that the page covers.
   */
  public CompletableFuture<ScanPage> scan(Range range) {
    return FirstRows.page(range, request -> keys.scan(new Range(request))).toCompletableFuture();
  }

  /** Sets {@code key} without a TTL or lease. See {@link PutOptions#keepLifetime}. */
  public void put(ByteString key, ByteString value) {
    keys.write(Transaction.put(key, value));
  }

  /** Sets {@code key} to text. */
  public void put(String key, String value) {
    put(Utf8.encode(key), Utf8.encode(value));
  }

  /**
   * Sets {@code key} to {@code value} with a TTL or lease. A later append keeps that lifetime.
   *
   * @throws IllegalArgumentException if {@code options} has a condition; read the key instead
   */
  public void put(ByteString key, ByteString value, PutOptions options) {
    keys.write(Transaction.put(key, value, options));
  }

  /** Sets {@code key} to text with a TTL or lease. */
  public void put(String key, String value, PutOptions options) {
    put(Utf8.encode(key), Utf8.encode(value), options);
  }

  /** Appends {@code value} without reading the key, so it causes no conflict. */
  public void append(ByteString key, ByteString value) {
    keys.write(Transaction.append(key, value));
  }

  /**
   * Adds to a number without reading the key, so it causes no conflict. See {@link
   * Transaction#increment}.
   */
  public void increment(ByteString key, long delta) {
    keys.write(Transaction.increment(key, delta));
  }

  /** Increments a key that is text. */
  public void increment(String key, long delta) {
    increment(Utf8.encode(key), delta);
  }

  /** Removes {@code key} if it exists. */
  public void delete(ByteString key) {
    keys.write(Transaction.delete(key));
  }

  /** Removes a key that is text. */
  public void delete(String key) {
    delete(Utf8.encode(key));
  }
}
