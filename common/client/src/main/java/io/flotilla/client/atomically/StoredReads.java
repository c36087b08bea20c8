package io.flotilla.client.atomically;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.Transaction;
import io.flotilla.client.VersionedValue;
import io.flotilla.v1.Compare;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** What a run, and the transactions that have joined it, have read from the store. Any thread. */
final class StoredReads {
  private final KeyValueStore store;
  private final Map<ByteString, CompletableFuture<Optional<VersionedValue>>> gets =
      new ConcurrentSkipListMap<>(KeyOrder.UNSIGNED);
  private final Queue<Page> pages = new ConcurrentLinkedQueue<>();

  private record Page(Range range, CompletableFuture<ScanPage> stored) {}

  StoredReads(KeyValueStore store) {
    this.store = store;
  }

  /** Asks the store once for each key. */
  CompletableFuture<Optional<VersionedValue>> get(ByteString key) {
    return gets.computeIfAbsent(key, store::getVersioned);
  }

  CompletableFuture<ScanPage> page(RunScan scan) {
    Page page = new Page(scan.stored(), scan.ask(store));
    pages.add(page);
    return page.stored();
  }

  KeyPriorities.Used usedWith(List<Write> writes) {
    return new KeyPriorities.Used(
        Stream.concat(gets.keySet().stream(), writes.stream().map(Write::getKey)).toList(),
        pages.stream()
            .map(page -> page.range().request().getPrefix())
            .filter(KeySlot::hasTag)
            .toList());
  }

  /** The versions as read. The function cannot have used a read that has no result. */
  List<Compare> compares() {
    List<Compare> compares = new ArrayList<>();
    gets.forEach(
        (key, stored) -> {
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
}
