package io.flotilla.client.atomically;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.request.RangeRequests;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.RangeState;
import io.flotilla.v1.ScanRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** One page that a run reads: what it asks the store, and how its own writes change the answer. */
final class RunScan {
  private final ScanRequest request;
  private final Comparator<ByteString> order;

  /** The run's writes in the range, as they were when the scan began. */
  private final NavigableMap<ByteString, KeyWrites> own;

  private final long writtenInPrefix;

  RunScan(ScanRequest request, Map<ByteString, KeyWrites> writes) {
    this.request = request;
    this.order = request.getReverse() ? KeyOrder.UNSIGNED.reversed() : KeyOrder.UNSIGNED;
    this.own = new TreeMap<>(order);
    own.putAll(Maps.filterKeys(writes, key -> RangeRequests.selects(request, key)));
    ByteString prefix = RangeRequests.prefixOf(request);
    this.writtenInPrefix = writes.keySet().stream().filter(key -> key.startsWith(prefix)).count();
  }

  /** Asks for one more row for each that the run has deleted, so that the page is still full. */
  Range stored() {
    long deletes = own.values().stream().filter(KeyWrites::deletes).count();
    long limit =
        Math.max(
            request.getLimit(), Math.min(KeyLimits.SCAN_ROWS_MAX, request.getLimit() + deletes));
    return new Range(
        request.toBuilder()
            .setPrefix(RangeRequests.prefixOf(request))
            .setLimit((int) limit)
            .build());
  }

  /** Fails at once for a range that the commit would refuse. */
  CompletableFuture<ScanPage> ask(KeyValueStore store, boolean isUnconfirmed) {
    try {
      new Range(request).check();
      RangeRequests.problemOf(RangeRequests.prefixOf(request), RangeState.getDefaultInstance())
          .ifPresent(problem -> {
            throw Requests.invalid(problem);
          });
      // A function that asks for each page itself could follow its new keys for ever.
      if (writtenInPrefix > TransactionLimits.NODE_KEYS_MAX) {
        throw Requests.invalid(
            "a transaction has at most "
                + TransactionLimits.NODE_KEYS_MAX
                + " keys in one {tag}; if the scan meets its own new keys, read all pages before"
                + " you write");
      }
      return store.scan(
          new Range(stored().request().toBuilder().setUnconfirmed(isUnconfirmed).build()));
    } catch (FlotillaException invalid) {
      return CompletableFuture.failedFuture(invalid);
    }
  }

  ScanPage merged(ScanPage stored) {
    NavigableMap<ByteString, VersionedValue> rows = new TreeMap<>(order);
    stored.rows().forEach(row -> rows.put(row.key(), row.value()));
    stored
        .next()
        .map(last -> own.headMap(last, true))
        .orElse(own)
        .forEach((key, writes) -> apply(key, writes, rows));
    List<ScanPage.Row> page =
        rows.entrySet().stream()
            .limit(request.getLimit())
            .map(row -> new ScanPage.Row(row.getKey(), row.getValue()))
            .toList();
    return new ScanPage(
        page,
        page.size() < rows.size() ? Optional.of(page.get(page.size() - 1).key()) : stored.next());
  }

  private void apply(ByteString key, KeyWrites writes, Map<ByteString, VersionedValue> rows) {
    Optional<ByteString> before =
        Optional.ofNullable(rows.remove(key))
            .filter(any -> writes.needsStored())
            .map(row -> row.valueOf(key));
    boolean isForKeys = request.hasValueBytes() && request.getValueBytes() == 0;
    if (!writes.deletes()) {
      rows.put(
          key,
          new VersionedValue(isForKeys ? ByteString.EMPTY : writes.after(before).orElseThrow(), 0));
    }
  }
}
