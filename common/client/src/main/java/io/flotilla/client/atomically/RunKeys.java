package io.flotilla.client.atomically;

import com.google.protobuf.ByteString;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionScope;
import io.flotilla.client.VersionedValue;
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
 * The reads and the buffered writes of one run, behind its {@link TransactionScope}. Any thread.
 */
public final class RunKeys {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final KeyValueStore store;
  private final Executor deliveries;
  private final RunStages stages;
  private final Map<ByteString, RunRead> reads = new ConcurrentSkipListMap<>(ORDER);
  private final Map<ByteString, Write> writes = new ConcurrentSkipListMap<>(ORDER);

  RunKeys(KeyValueStore store, Executor deliveries, RunStages stages) {
    this.store = store;
    this.deliveries = deliveries;
    this.stages = stages;
  }

  /** The keys that the run has read or written. */
  List<ByteString> all() {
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

  /** Reads {@code key} as the earlier writes of this run left it. */
  public <T> CompletableFuture<Optional<T>> read(ByteString key, Function<ByteString, T> convert) {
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

  /** The version of {@code key} before this run's writes. */
  public CompletableFuture<Long> version(ByteString key) {
    enter();
    try {
      return stored(key)
          .thenApply(found -> found.map(VersionedValue::version).orElse(0L))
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

  /** Buffers a write, and merges it with an earlier one of the same key. */
  public void write(Write write) {
    enter();
    writes.merge(write.getKey(), write, RunKeys::combined);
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
