package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.request.RangeRequests;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.v1.RangesRequest;
import io.flotilla.v1.RangesResponse.Verdict;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the first entries of a range, so that no row is missing whose entry stays among them.
 *
 * <p>A scan reads each shard at one instant, which is enough for an entry that stays in its shard.
 * A unique entry does not: the scan reads shard A, a write moves the entry from B to A, and the
 * scan reads B. Two scans in a row have the same gap. Usually the leaders confirm in one round that
 * no entry has changed. Otherwise a watch adds those that were put since a new scan began. Scanning
 * until nothing has changed would never end in a busy range.
 */
final class EntryScan {
  /** Each further try needs a history that has ended during the one before. */
  private static final int TRIES_MAX = 8;

  /** A watch has no deadline. After this time, a new scan tells why it has stalled. */
  private static final Duration HISTORY_WAIT_MAX = Duration.ofSeconds(5);

  final Comparator<ByteString> order;
  private final TableSource source;
  private final TableMemory memory;
  private final ScanRequest range;
  private final boolean mayChangeShard;
  private Optional<ScanPage> last = Optional.empty();

  EntryScan(TableSource source, TableMemory memory, Range range, boolean mayChangeShard) {
    this.source = source;
    this.memory = memory;
    this.range = range.request().toBuilder().clearLimitBytes().build();
    this.mayChangeShard = mayChangeShard;
    this.order = this.range.getReverse() ? KeyOrder.UNSIGNED.reversed() : KeyOrder.UNSIGNED;
  }

  /** Whether {@code entry} lies in the range, up to and including {@code end} if there is one. */
  boolean covers(ByteString entry, Optional<ByteString> end) {
    return RangeRequests.selects(range, entry)
        && (end.isEmpty() || order.compare(entry, end.get()) <= 0);
  }

  /** At least {@code count} entries from the start, or all. Some may be gone by now. */
  ScanPage first(int count) {
    if (!(source instanceof TableSource.OfStore store)) {
      // Transactions and views show one moment, so the entries read before still hold.
      last = Optional.of(extended(last.orElseGet(() -> scan(count)), count));
      return last.get();
    }
    return inOneScan(store, count).orElseGet(() -> withChanges(store, count));
  }

  /** Empty if one scan is too short, or may have missed an entry. */
  private Optional<ScanPage> inOneScan(TableSource.OfStore store, int count) {
    if (count > KeyLimits.SCAN_ROWS_MAX || (mayChangeShard && memory.hasOldNodes)) {
      return Optional.empty();
    }
    ScanPage page;
    if (mayChangeShard) {
      ScanResponse scanned =
          store.scan(limited(count).request().toBuilder().setWithRead(true).build());
      // SAFETY pages-check-their-entries: one may have changed its shard during the scan
      if (!isUnchanged(store, scanned)) {
        return Optional.empty();
      }
      page = ScanPage.of(scanned);
    } else {
      page = scan(count);
    }
    return page.next().isEmpty() || page.rows().size() == count
        ? Optional.of(page)
        : Optional.empty();
  }

  private boolean isUnchanged(TableSource.OfStore store, ScanResponse page) {
    RangesRequest read = page.getRead().toBuilder().clearExpiresAtMs().build();
    try {
      return page.hasRead()
          && store.waits().read(() -> store.store().runner().ranges().ask(read)).getVerdict()
              == Verdict.UNCHANGED;
    } catch (FlotillaException failure) {
      if (failure.code() != Code.UNSUPPORTED && failure.code() != Code.PERMISSION_DENIED) {
        throw failure;
      }
      memory.hasOldNodes = true;
      return false;
    }
  }

  private ScanPage withChanges(TableSource.OfStore store, int count) {
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      ScanResponse start = store.scan(limited(count).request());
      ScanPage page = extended(ScanPage.of(start), count);
      Optional<List<KeyChange>> changes = changesSince(store, start.getWatchToken());
      if (changes.isPresent()) {
        return merged(page, changes.get());
      }
    }
    throw new FlotillaException(Code.BUSY, "the changes of an index are no longer kept");
  }

  private ScanPage scan(int count) {
    return source.scan(limited(count));
  }

  private Range limited(int count) {
    return new Range(range).pageSize(Math.min(count, KeyLimits.SCAN_ROWS_MAX));
  }

  private ScanPage extended(ScanPage start, int count) {
    List<ScanPage.Row> entries = new ArrayList<>(start.rows());
    Optional<ByteString> next = start.next();
    while (entries.size() < count && next.isPresent()) {
      ScanPage more = source.scan(limited(count - entries.size()).after(next.get()));
      entries.addAll(more.rows());
      next = more.next();
    }
    return new ScanPage(entries, next);
  }

  private ScanPage merged(ScanPage page, List<KeyChange> changes) {
    List<ScanPage.Row> entries = new ArrayList<>(page.rows());
    for (KeyChange change : changes) {
      // SAFETY pages-add-moved-entries: the scan may have seen neither the old entry nor the new
      if (change.storedBytes().isPresent() && covers(change.key(), page.next())) {
        VersionedValue value = new VersionedValue(change.storedBytes().get(), change.version());
        entries.add(new ScanPage.Row(change.key(), value));
      }
    }
    entries.sort(Comparator.comparing(ScanPage.Row::key, order));
    return new ScanPage(entries, page.next());
  }

  /** The changes from a scan's token up to now; empty if the history does not have them. */
  private Optional<List<KeyChange>> changesSince(TableSource.OfStore store, String token) {
    // This scan waits for the transactions in the range, which may have reached only one shard.
    String now = store.scan(limited(1).keysOnly().request()).getWatchToken();
    if (now.equals(token)) {
      return Optional.of(List.of());
    }
    WatchSpec spec = WatchSpec.prefix(range.getPrefix()).from(WatchToken.parse(token));
    try (Watch watch = store.waits().open(() -> store.store().watch(spec), Watch::close)) {
      return changesUpTo(WatchToken.parse(now), watch, store.waits());
    } catch (FlotillaException failure) {
      if (failure.code() != Code.TOO_OLD) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  private static Optional<List<KeyChange>> changesUpTo(WatchToken goal, Watch watch, Waits waits) {
    List<KeyChange> changes = new ArrayList<>();
    CompletableFuture<?> arrived = watch.hurry(goal).thenApply(_ -> true);
    while (true) {
      // After this call, the token stops only before changes that were not read.
      CompletableFuture<List<KeyChange>> next = watch.next();
      if (!watch.token().hasReached(goal)) {
        var _ = waits.poll(() -> CompletableFuture.anyOf(arrived, next), HISTORY_WAIT_MAX);
      }
      if (watch.token().hasReached(goal)) {
        return Optional.of(changes);
      }
      Optional<List<KeyChange>> more = waits.poll(() -> next, HISTORY_WAIT_MAX);
      if (more.isEmpty()) {
        return more;
      }
      changes.addAll(more.get());
    }
  }
}
