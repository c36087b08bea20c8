package io.flotilla.client.scan;

import com.google.protobuf.ByteString;
import io.flotilla.base.call.Caller;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.FlotillaException;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Fetches one large page of a view, so that each row crosses the link once. It merges the owners'
 * rows until one owner has none left, and then asks all that run low. Such a round has the size
 * that suits the link. What is left over stays in {@link ReadAhead}. Owned by the loop.
 */
public final class ViewScan extends RangeCall {
  /** A smaller page is rarely followed by a next one, and {@link Scan} needs fewer rounds. */
  private static final int ROWS_MIN = 1_000;

  /** A page on a thin link ends after so many portions, so that its reader can store it. */
  private static final int PAGE_PORTIONS = 4;

  private static final int PAGE_BYTES_MIN = 256 << 10;

  /** One response from each owner has about so many bytes in all, however large the values are. */
  private static final int HELD_BYTES = 4 << 20;

  private final ScanRequest request;
  private final ReadAhead ahead;
  private final Consumer<ScanRows> onRows;
  private final ScanResponse.Builder page = ScanResponse.newBuilder();
  private List<OwnerRows> owners = List.of();
  private long pageBytes;
  private long roundBytes;
  private int underWay;

  /**
   * A scan that has not started.
   *
   * @param onRows completes {@code result}
   */
  public ViewScan(
      RangeCall.Context client,
      long deadlineNanos,
      ScanRequest request,
      ReadAhead ahead,
      CompletableFuture<?> result,
      Consumer<ScanRows> onRows) {
    super(client, deadlineNanos, result);
    this.request = request;
    this.ahead = ahead;
    this.onRows = onRows;
  }

  /** Whether {@code request} is for a large page, with all values or with none. */
  public static boolean suits(ScanRequest request) {
    return request.getLimit() >= ROWS_MIN
        && request.getValueBytes() == 0
        && !request.getCountOnly();
  }

  @Override
  void begin() {
    owners = ahead.take(request).orElseGet(this::unreadOwners);
    merge();
  }

  private List<OwnerRows> unreadOwners() {
    return ownersOf(ByteString.EMPTY).values().stream()
        .map(shards -> new OwnerRows(shards, request))
        .toList();
  }

  private void merge() {
    if (owners.stream().anyMatch(owner -> owner.isLow(0))) {
      fetch(Optional.empty());
      return;
    }
    Comparator<OwnerRows> order =
        Comparator.comparing(owner -> owner.next().getKey(), KeyOrder.UNSIGNED);
    PriorityQueue<OwnerRows> open =
        new PriorityQueue<>(request.getReverse() ? order.reversed() : order);
    owners.stream().filter(owner -> !owner.isFinished()).forEach(open::add);
    while (!open.isEmpty() && fits(open.element())) {
      OwnerRows first = open.remove();
      if (!first.isNextWhole()) {
        fetch(Optional.of(first));
        return;
      }
      pageBytes += first.bytesOf(first.next());
      page.addRows(first.take());
      if (first.isLow(0) && page.getRowsCount() < request.getLimit()) {
        fetch(Optional.empty());
        return;
      } else if (!first.isFinished() && !first.isLow(0)) {
        open.add(first);
      }
    }
    finish();
  }

  private boolean fits(OwnerRows owner) {
    int suitable = Math.max(PAGE_BYTES_MIN, PAGE_PORTIONS * ahead.portion.bytes());
    return page.getRowsCount() == 0
        || (page.getRowsCount() < request.getLimit()
            && pageBytes + owner.bytesOf(owner.next()) <= Math.min(suitable, bytesMax()));
  }

  private int bytesMax() {
    return ScanRows.bytesMaxOf(request);
  }

  /** Asks the owners that run low, and the one whose large value is due. */
  private void fetch(Optional<OwnerRows> due) {
    int portion = Math.min(ahead.portion.bytes(), bytesMax());
    List<OwnerRows> asked = new ArrayList<>(due.stream().toList());
    owners.stream().filter(owner -> owner.isLow(portion / 4 / owners.size())).forEach(asked::add);
    int heldBytes = HELD_BYTES / owners.size();
    int rows = request.getLimit() / asked.size();
    long beganNanos = nowNanos();
    roundBytes = 0;
    underWay = asked.size();
    for (OwnerRows owner : asked) {
      ScanRequest.Builder scan =
          request.toBuilder()
              .setAfter(owner.after())
              .setLimit(Math.min(request.getLimit(), rows + rows / 4 + 1))
              .setLimitBytes(Math.max(1, Math.min(portion / asked.size(), heldBytes)));
      if (!request.hasValueBytes() && !due.equals(Optional.of(owner))) {
        scan.setValueBytes(heldBytes);
      }
      ask(scan, owner.shards, response -> take(owner, response, beganNanos));
    }
  }

  private void take(OwnerRows owner, ScanResponse response, long beganNanos) {
    owner.add(response);
    roundBytes += response.getSerializedSize();
    if (owner.isLow(0)) {
      fail(new FlotillaException(FlotillaException.Code.UNAVAILABLE, Caller.MALFORMED.message()));
    } else if (--underWay == 0) {
      ahead.portion.took(roundBytes, nowNanos() - beganNanos);
      merge();
    }
  }

  private void finish() {
    page.setMore(!owners.stream().allMatch(OwnerRows::isFinished));
    ScanRows rows = new ScanRows(request);
    owners.forEach(owner -> rows.add(owner.positions(), request.getLimit()));
    rows.add(page.build(), request.getLimit());
    rows.end().ifPresent(last -> ahead.keep(request.toBuilder().setAfter(last).build(), owners));
    end();
    onRows.accept(rows);
  }
}
