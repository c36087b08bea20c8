package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.v1.Compare;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The reads and writes of one run of {@link KeyValueStore#atomically}. Thread-safe.
 *
 * <p>Writes are buffered until the function's stage completes. After that, they throw {@link
 * IllegalStateException}. Strings are encoded as UTF-8.
 */
public final class TransactionScope {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final KeyValueStore store;
  private final Map<ByteString, CompletableFuture<Optional<VersionedValue>>> reads =
      new ConcurrentSkipListMap<>(ORDER);
  private final Map<ByteString, Write> writes = new ConcurrentSkipListMap<>(ORDER);
  private volatile boolean isOver;

  TransactionScope(KeyValueStore store) {
    this.store = store;
  }

  /**
   * Reads {@code key} as this run's earlier writes left it. The store is asked once for each key.
   */
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    Write own = writes.get(key);
    if (own == null) {
      return stored(key);
    }
    if (own.hasAppend()) {
      return stored(key)
          .thenApply(value -> Optional.of(value.orElse(ByteString.EMPTY).concat(own.getAppend())));
    }
    return CompletableFuture.completedFuture(
        own.hasPut() ? Optional.of(own.getPut()) : Optional.empty());
  }

  /** Reads text. */
  public CompletableFuture<Optional<String>> get(String key) {
    return get(ByteString.copyFromUtf8(key))
        .thenApply(value -> value.map(ByteString::toStringUtf8));
  }

  /** Sets {@code key} to {@code value}. */
  public void put(ByteString key, ByteString value) {
    write(Transaction.put(key, value));
  }

  /** Sets {@code key} to text. */
  public void put(String key, String value) {
    put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value));
  }

  /**
   * Sets {@code key} to {@code value} with a TTL or lease. A later append keeps that lifetime.
   *
   * @throws IllegalArgumentException if {@code options} has a condition; read the key instead
   */
  public void put(ByteString key, ByteString value, PutOptions options) {
    write(Transaction.put(key, value, options));
  }

  /** Sets {@code key} to text with a TTL or lease. */
  public void put(String key, String value, PutOptions options) {
    put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), options);
  }

  /** Appends {@code value} without reading the key, so it causes no conflict. */
  public void append(ByteString key, ByteString value) {
    write(Transaction.append(key, value));
  }

  /** Removes {@code key} if it exists. */
  public void delete(ByteString key) {
    write(Transaction.delete(key));
  }

  /** Removes a key that is text. */
  public void delete(String key) {
    delete(ByteString.copyFromUtf8(key));
  }

  /** Ends the run and returns its writes. */
  List<Write> end() {
    isOver = true;
    return List.copyOf(writes.values());
  }

  /** The versions as read. The function cannot have used a read that has no result yet. */
  List<Compare> compares() {
    List<Compare> compares = new ArrayList<>();
    reads.forEach(
        (key, read) -> {
          if (read.isDone() && !read.isCompletedExceptionally()) {
            // SAFETY reads-become-compares: the writes may depend on any of them
            compares.add(
                Transaction.version(key, read.join().map(VersionedValue::version).orElse(0L)));
          }
        });
    return compares;
  }

  private CompletableFuture<Optional<ByteString>> stored(ByteString key) {
    return reads
        .computeIfAbsent(key, store::getVersioned)
        .thenApply(found -> found.map(VersionedValue::value));
  }

  private void write(Write write) {
    if (isOver) {
      throw new IllegalStateException(
          "the transaction has ended; return a stage that completes after the last write");
    }
    writes.merge(write.getKey(), write, TransactionScope::combined);
  }

  private static Write combined(Write first, Write second) {
    if (!second.hasAppend()) {
      return second;
    }
    return first.hasAppend()
        ? Transaction.append(first.getKey(), first.getAppend().concat(second.getAppend()))
        : first.toBuilder().setPut(first.getPut().concat(second.getAppend())).build();
  }
}
