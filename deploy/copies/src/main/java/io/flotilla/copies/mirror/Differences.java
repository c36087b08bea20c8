package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.View;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ReservedRow;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Walks the keys of a primary's view and those of its copy side by side. One step at a time. */
final class Differences {
  /** A key that one side lacks, or has with another value or deadline. */
  record Difference(ByteString key, Optional<KeyValue> original, Optional<KeyValue> copy) {
    /** What makes the copy equal to the original. */
    ReservedRow repair() {
      return changeTo(original).toRow();
    }

    /** What the repair undoes. */
    JsonLine.Change undone() {
      return changeTo(copy);
    }

    private JsonLine.Change changeTo(Optional<KeyValue> row) {
      return new JsonLine.Change(
          key, row.map(KeyValue::getValue), row.map(KeyValue::getExpiresAtMs).orElse(0L));
    }
  }

  private final Side originals;
  private final Side copies;
  private CompletableFuture<Void> taken = Steps.done();

  Differences(View primary, FlotillaClient copy) {
    this.originals = new Side(page -> Primary.ask(primary.scan(page)));
    this.copies = new Side(copy::scan);
  }

  /** Gives {@code sink} one batch at a time, and reads the next meanwhile. */
  CompletableFuture<Void> walk(
      EventLoop loop, Function<List<Difference>, CompletableFuture<Void>> sink) {
    return Steps.repeat(
            loop,
            () ->
                CompletableFuture.allOf(originals.fill(), copies.fill(), taken)
                    .thenApply(
                        filled -> {
                          taken = sink.apply(compare());
                          return originals.hasMore || copies.hasMore;
                        }))
        .thenCompose(done -> taken);
  }

  private List<Difference> compare() {
    List<Difference> found = new ArrayList<>();
    while (!originals.needsPage() && !copies.needsPage()) {
      Optional<ByteString> lowest =
          Stream.concat(originals.nextKey().stream(), copies.nextKey().stream())
              .min(ByteString.unsignedLexicographicalComparator());
      if (lowest.isEmpty()) {
        break;
      }
      ByteString key = lowest.get();
      Difference pair = new Difference(key, originals.take(key), copies.take(key));
      // SAFETY a-copy-removes-what-has-gone: a deletion in a gap shows only as a difference
      if (!pair.changeTo(pair.original()).equals(pair.undone())) {
        found.add(pair);
      }
    }
    return found;
  }

  private static final class Side {
    private final Function<ScanRequest, CompletableFuture<ScanResponse>> scan;
    private final ScanRequest.Builder next =
        ScanRequest.newBuilder().setLimit(KeyLimits.SCAN_ROWS_MAX).setWithLockKeys(true);
    private final ArrayDeque<KeyValue> rows = new ArrayDeque<>();
    private boolean hasMore = true;

    Side(Function<ScanRequest, CompletableFuture<ScanResponse>> scan) {
      this.scan = scan;
    }

    boolean needsPage() {
      return rows.isEmpty() && hasMore;
    }

    CompletableFuture<Void> fill() {
      return needsPage() ? scan.apply(next.build()).thenAccept(this::add) : Steps.done();
    }

    private void add(ScanResponse page) {
      rows.addAll(page.getRowsList());
      hasMore = page.getMore();
      if (!rows.isEmpty()) {
        next.setAfter(rows.getLast().getKey());
      }
    }

    Optional<ByteString> nextKey() {
      return Optional.ofNullable(rows.peek()).map(KeyValue::getKey);
    }

    Optional<KeyValue> take(ByteString key) {
      return nextKey().filter(key::equals).map(same -> rows.remove());
    }
  }
}
