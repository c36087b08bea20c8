package io.flotilla.client.atomically;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.request.ReadRanges;
import io.flotilla.v1.KeyBounds;
import io.flotilla.v1.RangesRequest;
import io.flotilla.v1.RangesRequest.Priority.Step;
import io.flotilla.v1.RangesResponse;
import io.flotilla.v1.Write;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The priority of one run on ranges without a tag: all groups delay the other writers of those
 * ranges. It never waits in a group, because it may hold the others meanwhile. Any thread.
 */
final class RangePriority {
  private static final long EXTENSION_NANOS =
      TimeUnit.MILLISECONDS.toNanos(TransactionLimits.PRIORITY_MILLIS_MAX) / 4;

  private static final int EXTENSIONS_MAX =
      4 * TransactionLimits.PRIORITY_TOTAL_MILLIS_MAX / TransactionLimits.PRIORITY_MILLIS_MAX;

  private final RangeStore store;
  private final EventLoop loop;
  private final long id;
  private final AtomicBoolean isHeld = new AtomicBoolean();

  /**
   * @param id 0 for a run without priorities
   */
  RangePriority(RangeStore store, EventLoop loop, long id) {
    this.store = store;
    this.loop = loop;
    this.id = id;
  }

  /**
   * A key for each range that the run also writes. Such runs cannot share a turn, because only one
   * of them can win. Nobody may wait for a range, so they wait for priority on this key instead.
   */
  static List<ByteString> queues(List<KeyBounds> ranges, List<Write> writes) {
    return ranges.stream()
        .limit(ReadRanges.CALL_RANGES_MAX)
        .filter(range -> writes.stream().anyMatch(write -> contains(range, write.getKey())))
        .map(range -> range.getPrefix().isEmpty() ? range.getFrom() : range.getPrefix())
        .filter(KeyLimits::isKey)
        .toList();
  }

  private static boolean contains(KeyBounds range, ByteString key) {
    return key.startsWith(range.getPrefix())
        && KeyOrder.UNSIGNED.compare(key, range.getFrom()) >= 0
        && (range.getTo().isEmpty() || KeyOrder.UNSIGNED.compare(key, range.getTo()) < 0);
  }

  /** Gives 0 if the run may begin. Otherwise it is the writers' turn for so many nanoseconds. */
  CompletableFuture<Long> take(List<KeyBounds> ranges, int conflicts) {
    if (id == 0 || ranges.isEmpty()) {
      return CompletableFuture.completedFuture(0L);
    }
    RangesRequest.Builder request = request(Step.TAKE);
    request.getPriorityBuilder().setConflicts(conflicts);
    ranges.stream().limit(ReadRanges.CALL_RANGES_MAX).forEach(request::addRanges);
    isHeld.set(true);
    extendSoon(EXTENSIONS_MAX);
    // A failure costs no more than a conflict, and the run's own calls will name its cause.
    return store
        .ask(request.build())
        .thenApply(RangesResponse::getRetryNanos)
        .exceptionally(_ -> 0L);
  }

  private void extendSoon(int left) {
    loop.schedule(
        EXTENSION_NANOS,
        () -> {
          if (isHeld.get() && left > 0) {
            var _ = store.ask(request(Step.EXTEND).build());
            extendSoon(left - 1);
          }
        });
  }

  /** The commit passes this priority, and those of younger runs. */
  Transaction pass(Transaction commit) {
    return isHeld.get()
        ? new Transaction(commit.request().toBuilder().setPriority(id).build())
        : commit;
  }

  /** Ends it. A group that misses this ends it within a second. */
  void end() {
    if (isHeld.getAndSet(false)) {
      var _ = store.ask(request(Step.END).build());
    }
  }

  private RangesRequest.Builder request(Step step) {
    return RangesRequest.newBuilder()
        .setPriority(RangesRequest.Priority.newBuilder().setHolder(id).setStep(step));
  }
}
