package io.flotilla.client.atomically;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.request.ReadRanges;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.Compare;
import io.flotilla.v1.KeyBounds;
import io.flotilla.v1.RangesRequest;
import io.flotilla.v1.RangesResponse;
import io.flotilla.v1.RangesResponse.Verdict;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The pages without a tag that a run has read, and their check. Any thread.
 *
 * <p>Such a page is put together from the answers of all groups, each of its own moment, so it may
 * show half of a transaction. No log entry can compare it either. Instead, the leaders say from
 * their histories whether a key of its range has changed since they answered.
 *
 * <p><b>Invariant:</b> if all say no to a question that was sent after all pages had arrived, the
 * pages were current from their arrival up to that question. So the run's other reads are compared
 * first, at an instant within that time. In the other order, a key could enter the range and an
 * absent key leave the store in between, and the run would accept a state that never existed.
 *
 * <p>A history may have forgotten the changes, which never means that there were none. The ranges
 * are then read again. Rows that are all older than the first read, and as many, are the same rows.
 */
final class RunRanges {
  /** A history that forgets faster than a run reads again ends that run with a conflict. */
  static final int RENEWALS_MAX = 3;

  /**
   * What the run has read up to some moment.
   *
   * @param pages how many pages that covers
   */
  record Snapshot(int pages, List<RangesRequest> reads) {
    private Snapshot with(RangesRequest read) {
      return new Snapshot(
          pages + 1, ImmutableList.<RangesRequest>builder().addAll(reads).add(read).build());
    }

    /** Replaces the reads of an earlier snapshot, unless another check has replaced them. */
    private Snapshot replacing(Snapshot earlier, List<RangesRequest> newer) {
      int count = earlier.reads.size();
      if (count > reads.size() || !reads.subList(0, count).equals(earlier.reads)) {
        return this;
      }
      List<RangesRequest> later = reads.subList(count, reads.size());
      return new Snapshot(
          pages, ImmutableList.<RangesRequest>builder().addAll(newer).addAll(later).build());
    }
  }

  private final RangeStore store;
  private final AtomicReference<Snapshot> state = new AtomicReference<>(new Snapshot(0, List.of()));
  private final Queue<KeyBounds> asked = new ConcurrentLinkedQueue<>();

  RunRanges(RangeStore store) {
    this.store = store;
  }

  Snapshot snapshot() {
    return Objects.requireNonNull(state.get());
  }

  boolean isEmpty() {
    return snapshot().pages == 0;
  }

  /** Notes a page before the function gets it. Throws if that exceeds a limit. */
  void add(ScanResponse page) {
    if (!page.hasRead()) {
      throw Requests.invalid(
          "a transaction can scan a range without a {tag} only if the store's wrapper passes on all"
              + " fields of ScanRequest and ScanResponse");
    }
    // SAFETY pages-become-reads: the writes may depend on a key that is there, or is not
    state.updateAndGet(known -> withinLimits(known.with(page.getRead())));
    asked.add(page.getAsked());
  }

  /** The same page with a read that fails every check, as one of another cluster does. */
  static ScanResponse outdated(ScanResponse page) {
    return page.hasRead()
        ? page.toBuilder().setRead(page.getRead().toBuilder().clearPositions()).build()
        : page;
  }

  private static Snapshot withinLimits(Snapshot grown) {
    List<KeyBounds> ranges = ReadRanges.rangesOf(grown.reads);
    if (exceedLimits(ranges) && exceedLimits(ReadRanges.joined(ranges))) {
      throw Requests.invalid(
          "a transaction reads at most "
              + TransactionLimits.UNTAGGED_ROWS_MAX
              + " rows in "
              + TransactionLimits.UNTAGGED_RANGES_MAX
              + " separate ranges without a {tag}; read more in a view");
    }
    return grown;
  }

  private static boolean exceedLimits(List<KeyBounds> ranges) {
    return ranges.size() > TransactionLimits.UNTAGGED_RANGES_MAX
        || ranges.stream().mapToLong(KeyBounds::getRows).sum()
            > TransactionLimits.UNTAGGED_ROWS_MAX;
  }

  /** The bounds of the pages. */
  List<KeyBounds> fetched() {
    return ReadRanges.joined(ReadRanges.rangesOf(snapshot().reads));
  }

  /** The whole ranges of which the pages are parts. */
  List<KeyBounds> asked() {
    return ReadRanges.joined(List.copyOf(asked));
  }

  /** The conditions that the client checks while the commit holds its locks. */
  List<Compare> compares() {
    return snapshot().reads.stream()
        .map(read -> Compare.newBuilder().setRanges(read).build())
        .toList();
  }

  /**
   * Checks that the pages and the run's other reads were current at one instant of this call.
   *
   * @param others compares those other reads
   */
  CompletableFuture<Optional<Conflict>> check(
      Snapshot pages, Supplier<CompletableFuture<Optional<Conflict>>> others) {
    return check(pages, pages.reads, others, RENEWALS_MAX);
  }

  private CompletableFuture<Optional<Conflict>> check(
      Snapshot pages,
      List<RangesRequest> reads,
      Supplier<CompletableFuture<Optional<Conflict>>> others,
      int renewals) {
    // The compares go first, because that of an absent key proves only its own instant.
    return unlessConflict(others.get(), () -> ask(pages, reads, others, renewals));
  }

  private CompletableFuture<Optional<Conflict>> ask(
      Snapshot pages,
      List<RangesRequest> reads,
      Supplier<CompletableFuture<Optional<Conflict>>> others,
      int renewals) {
    return Futures.all(reads.stream().map(store::ask).toList())
        .thenCompose(answers -> {
          RangesResponse worst = ReadRanges.worst(answers);
          if (worst.getVerdict() == Verdict.UNCHANGED) {
            replace(pages, ReadRanges.advanced(reads, answers));
            return CompletableFuture.completedFuture(Optional.empty());
          } else if (worst.getVerdict() != Verdict.FORGOTTEN || renewals == 0) {
            return conflictIn(worst.getChanged());
          }
          List<RangesRequest> newer = new ArrayList<>();
          return unlessConflict(
              readAgain(reads, newer), () -> check(pages, newer, others, renewals - 1));
        });
  }

  /** Reads all ranges again, for a commit whose check has met a gap in a history. */
  CompletableFuture<Optional<Conflict>> renew() {
    Snapshot pages = snapshot();
    List<RangesRequest> newer = new ArrayList<>();
    return readAgain(pages.reads, newer)
        .thenApply(conflict -> {
          if (conflict.isEmpty()) {
            replace(pages, newer);
          }
          return conflict;
        });
  }

  private void replace(Snapshot pages, List<RangesRequest> newer) {
    state.updateAndGet(known -> known.replacing(pages, newer));
  }

  /** Adds the new reads to {@code newer}. The old ones stay for their eras, without ranges. */
  private CompletableFuture<Optional<Conflict>> readAgain(
      List<RangesRequest> reads, List<RangesRequest> newer) {
    List<CompletableFuture<Optional<List<RangesRequest>>>> all = new ArrayList<>();
    List<KeyBounds> ranges = ReadRanges.rangesOf(reads);
    for (RangesRequest read : reads) {
      newer.add(read.toBuilder().clearRanges().clearExpiresAtMs().build());
      for (KeyBounds range : read.getRangesList()) {
        all.add(readAgain(read, ReadRanges.scanOf(range), range.getRows(), new ArrayList<>()));
      }
    }
    return Futures.all(all)
        .thenCompose(found -> {
          int changed = found.indexOf(Optional.empty());
          if (changed >= 0) {
            return conflictIn(ranges.get(changed).getPrefix());
          }
          found.forEach(pages -> newer.addAll(pages.orElseThrow()));
          return CompletableFuture.completedFuture(Optional.empty());
        });
  }

  /** The reads of a scan's pages; empty unless they have just the {@code rows} of the old read. */
  private CompletableFuture<Optional<List<RangesRequest>>> readAgain(
      RangesRequest old, ScanRequest scan, int rows, List<RangesRequest> pages) {
    return store
        .scan(scan.toBuilder().setLimit(Math.min(scan.getLimit(), rows + 1)).build())
        .thenCompose(page -> {
          int left = rows - page.getRowsCount();
          boolean hasCount = page.getMore() ? left > 0 : left == 0;
          // SAFETY ranges-are-read-again: a key may have changed in the gap of the history
          if (!hasCount || !ReadRanges.areOlder(page, old)) {
            return CompletableFuture.completedFuture(Optional.empty());
          }
          pages.add(page.getRead());
          return page.getMore()
              ? readAgain(
                  old,
                  scan.toBuilder().setAfter(page.getRowsList().getLast().getKey()).build(),
                  left,
                  pages)
              : CompletableFuture.completedFuture(Optional.of(pages));
        });
  }

  private static CompletableFuture<Optional<Conflict>> conflictIn(ByteString prefix) {
    return CompletableFuture.completedFuture(Optional.of(Conflict.inRange(prefix)));
  }

  private static CompletableFuture<Optional<Conflict>> unlessConflict(
      CompletableFuture<Optional<Conflict>> step,
      Supplier<CompletableFuture<Optional<Conflict>>> next) {
    return step.thenCompose(conflict -> conflict.isPresent() ? step : next.get());
  }
}
