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
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The reads and writes of one run of {@link KeyValueStore#atomically}. Thread-safe.
 *
 * <p>Writes are buffered until the run ends: when the function's stage, every read and every stage
 * of a read are complete. After that, all methods throw {@link IllegalStateException}. Strings are
 * encoded as UTF-8.
 */
public final class TransactionScope {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final KeyValueStore store;
  private final Executor deliveries;
  private final RunStages stages;
  private final Map<ByteString, RunRead> reads = new ConcurrentSkipListMap<>(ORDER);
  private final Map<ByteString, Write> writes = new ConcurrentSkipListMap<>(ORDER);

  TransactionScope(KeyValueStore store, Executor deliveries, RunStages stages) {
    this.store = store;
    this.deliveries = deliveries;
    this.stages = stages;
  }

  /**
   * Reads {@code key} as this run's earlier writes left it. The store is asked once for each key.
   */
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    return read(key, value -> value);
  }

  /** Reads text. */
  public CompletableFuture<Optional<String>> get(String key) {
    return read(ByteString.copyFromUtf8(key), ByteString::toStringUtf8);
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

  /** The keys that the run has read or written. */
  List<ByteString> keys() {
    return Stream.concat(reads.keySet().stream(), writes.keySet().stream()).toList();
  }

  List<Write> writes() {
    return List.copyOf(writes.values());
  }

  /** The versions as read. The function cannot have used a read that has no result. */
  List<Compare> compares() {
    List<Compare> compares = new ArrayList<>();
    reads.forEach(
        (key, read) -> {
          CompletableFuture<Optional<VersionedValue>> stored = read.stored;
          if (stored.isDone() && !stored.isCompletedExceptionally()) {
            // SAFETY reads-become-compares: the writes may depend on any of them
            compares.add(
                Transaction.version(key, stored.join().map(VersionedValue::version).orElse(0L)));
          }
        });
    return compares;
  }

  private <T> CompletableFuture<Optional<T>> read(ByteString key, Function<ByteString, T> convert) {
    enter();
    try {
      Optional<Write> own = Optional.ofNullable(writes.get(key));
      CompletableFuture<Optional<VersionedValue>> before;
      if (own.isPresent() && !own.get().hasAppend()) {
        before = stages.newRead(() -> {});
        before.complete(Optional.empty());
      } else {
        before = stored(key);
      }
      // A read that fails has no effect unless a stage depends on it, so it counts as handled.
      return before
          .thenApply(found -> after(found.map(VersionedValue::value), own).map(convert))
          .toCompletableFuture();
    } finally {
      stages.leave();
    }
  }

  private static Optional<ByteString> after(Optional<ByteString> value, Optional<Write> own) {
    if (own.isEmpty()) {
      return value;
    }
    if (own.get().hasAppend()) {
      return Optional.of(value.orElse(ByteString.EMPTY).concat(own.get().getAppend()));
    }
    return own.filter(Write::hasPut).map(Write::getPut);
  }

  private CompletableFuture<Optional<VersionedValue>> stored(ByteString key) {
    return reads.computeIfAbsent(
            key, any -> new RunRead(store.getVersioned(key), deliveries, stages))
        .delivered;
  }

  private void write(Write write) {
    enter();
    writes.merge(write.getKey(), write, TransactionScope::combined);
    stages.leave();
  }

  private void enter() {
    if (!stages.enter()) {
      IllegalStateException late =
          new IllegalStateException(
              "the transaction has ended; return a stage that completes after its last call");
      // The stage that gets this exception is one that nobody looks at.
      System.getLogger(TransactionScope.class.getName())
          .log(System.Logger.Level.WARNING, "a call is missing from its transaction", late);
      throw late;
    }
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
