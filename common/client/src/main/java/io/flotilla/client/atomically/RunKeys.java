package io.flotilla.client.atomically;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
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
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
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
  private final Map<ByteString, RunRead<Optional<VersionedValue>>> reads =
      new ConcurrentSkipListMap<>(ORDER);
  private final Map<ByteString, KeyWrites> writes = new ConcurrentSkipListMap<>(ORDER);
  private final Queue<Page> pages = new ConcurrentLinkedQueue<>();

  private record Page(Range range, CompletableFuture<ScanPage> stored) {}

  RunKeys(KeyValueStore store, Executor deliveries, RunStages stages) {
    this.store = store;
    this.deliveries = deliveries;
    this.stages = stages;
  }

  KeyPriorities.Used used() {
    return new KeyPriorities.Used(
        Stream.concat(reads.keySet().stream(), writes.keySet().stream()).toList(),
        pages.stream()
            .map(page -> page.range().request().getPrefix())
            .filter(KeySlot::hasTag)
            .toList());
  }

  List<Write> writes() {
    return writes.values().stream().flatMap(each -> each.writes().stream()).toList();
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
    for (Page page : pages) {
      if (page.stored().isDone() && !page.stored().isCompletedExceptionally()) {
        // SAFETY scans-become-compares: the writes may depend on a key that is there, or is not
        compares.add(Transaction.unchanged(page.range(), page.stored().join()));
      }
    }
    return compares;
  }

  /** Reads {@code key} as the earlier writes of this run left it. */
  public <T> CompletableFuture<Optional<T>> read(ByteString key, Function<ByteString, T> convert) {
    enter();
    try {
      KeyWrites own = writes.getOrDefault(key, KeyWrites.NONE);
      CompletableFuture<Optional<VersionedValue>> before;
      if (!own.needsStored()) {
        before = stages.newRead(() -> {});
        before.complete(Optional.empty());
      } else {
        before = stored(key);
      }
      // A read that fails has no effect unless a stage depends on it, so it counts as handled.
      return before
          .thenApply(found -> own.after(found.map(VersionedValue::value)).map(convert))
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

  /** Reads a page of {@code range} as the earlier writes of this run left it. */
  public CompletableFuture<ScanPage> scan(Range range) {
    enter();
    try {
      RunScan scan = new RunScan(range, writes);
      RunRead<ScanPage> read = new RunRead<>(scan.ask(store), deliveries, stages);
      pages.add(new Page(scan.stored(), read.stored));
      return read.delivered.thenApply(scan::merged).toCompletableFuture();
    } finally {
      stages.leave();
    }
  }

  private CompletableFuture<Optional<VersionedValue>> stored(ByteString key) {
    return reads.computeIfAbsent(
            key, any -> new RunRead<>(store.getVersioned(key), deliveries, stages))
        .delivered;
  }

  /** Buffers a write, and merges it with an earlier one of the same key. */
  public void write(Write write) {
    enter();
    writes.merge(write.getKey(), KeyWrites.NONE.then(write), (earlier, any) -> earlier.then(write));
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
}
