package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.View;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservedRow;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Makes a standby's keys those of a view. One step at a time. */
final class FullCopy {
  private final EventLoop loop;
  private final View view;
  private final FlotillaClient standby;
  private final ReservedWriter writer;
  private ByteString after = ByteString.EMPTY;
  private CompletableFuture<Void> written = Steps.done();
  private long rows;

  FullCopy(EventLoop loop, View view, FlotillaClient standby, ReservedWriter writer) {
    this.loop = loop;
    this.view = view;
    this.standby = standby;
    this.writer = writer;
  }

  /**
   * Copies all keys, removes the others, and returns how many it has copied.
   *
   * @param floor above the version of every key that the standby has now
   */
  CompletableFuture<Long> run(long floor) {
    return writer
        .reserve(Purpose.STANDBY, floor)
        .thenCompose(done -> Steps.repeat(loop, this::copyPage))
        .thenCompose(done -> written)
        .thenRun(() -> after = ByteString.EMPTY)
        .thenCompose(done -> Steps.repeat(loop, () -> sweepPage(floor)))
        .thenApply(done -> rows);
  }

  /** Reads a page while the one before is written. */
  private CompletableFuture<Boolean> copyPage() {
    return Primary.ask(view.scan(page().build()))
        .thenCombine(
            written,
            (page, done) -> {
              rows += page.getRowsCount();
              written = writer.write(page.getRowsList().stream().map(FullCopy::copy).toList());
              return passed(page);
            });
  }

  private CompletableFuture<Boolean> sweepPage(long floor) {
    return standby
        .scan(page().setValueBytes(0).build())
        .thenCompose(
            page -> {
              List<ReservedRow> gone = new ArrayList<>();
              for (KeyValue row : page.getRowsList()) {
                // SAFETY a-copy-removes-what-has-gone: its deletion was in the gap
                if (row.getVersion() <= floor) {
                  gone.add(ReservedRow.newBuilder().setKey(row.getKey()).setDeleted(true).build());
                }
              }
              return writer.write(gone).thenApply(done -> passed(page));
            });
  }

  private ScanRequest.Builder page() {
    return ScanRequest.newBuilder()
        .setAfter(after)
        .setLimit(KeyLimits.SCAN_ROWS_MAX)
        .setWithLockKeys(true);
  }

  private boolean passed(ScanResponse page) {
    if (page.getRowsCount() > 0) {
      after = page.getRows(page.getRowsCount() - 1).getKey();
    }
    return page.getMore();
  }

  private static ReservedRow copy(KeyValue row) {
    return ReservedRow.newBuilder()
        .setKey(row.getKey())
        .setValue(row.getValue())
        .setExpiresAtMs(row.getExpiresAtMs())
        .build();
  }
}
