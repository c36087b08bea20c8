package io.flotilla.client.coordination;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Lease;
import io.flotilla.client.Range;
import io.flotilla.client.request.Requests;
import io.flotilla.client.request.Utf8;
import io.flotilla.v1.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The keys of one lock. Each contender has one, under its own lease. They share a tag, so their
 * versions give the order of arrival, and the key with the lowest version holds the lock.
 *
 * <p>A key without a lease is left from a demotion, a standby or a restore, and has a new version
 * from there. Its owner may still rely on it, so it comes before all keys with a lease.
 *
 * @param name the lock's name, with which its keys begin, so that rights on a prefix cover them
 */
record LockQueue(String name) {
  LockQueue {
    if (Utf8.encode(name).isEmpty() || !KeySlot.hasTag(LockKeys.prefixOf(name))) {
      throw Requests.invalid(
          "the name of a lock must not be empty, and its first { must not be followed by }");
    }
  }

  ByteString prefix() {
    return LockKeys.prefixOf(name);
  }

  ByteString key(Lease lease) {
    return LockKeys.keyOf(prefix(), lease.id());
  }

  static boolean hasLease(KeyValue contender) {
    return contender.getLease() != 0;
  }

  /** The contenders in their order. One that was there during the whole call is among them. */
  CompletableFuture<List<KeyValue>> read(KeyValueStore store) {
    return read(store, Range.prefix(prefix()).pageSize(KeyLimits.SCAN_ROWS_MAX), new ArrayList<>());
  }

  private CompletableFuture<List<KeyValue>> read(
      KeyValueStore store, Range range, List<KeyValue> rows) {
    return store
        .scanWithoutToken(range.request())
        .thenCompose(
            page -> {
              rows.addAll(page.getRowsList());
              if (page.getMore()) {
                return read(store, range.after(rows.get(rows.size() - 1).getKey()), rows);
              }

              rows.sort(
                  Comparator.comparing(LockQueue::hasLease).thenComparing(KeyValue::getVersion));
              return CompletableFuture.completedFuture(rows);
            });
  }
}
