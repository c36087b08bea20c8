package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.View;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.request.FirstRows;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.GetRequest;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** A view of the fake, which reads a copy of its rows. */
final class FakeView implements View {
  private final FakeFlotilla store;
  private final FakeRows rows;
  private final FakeExpiry expiry;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /** The caller holds the monitor of {@code live}. */
  FakeView(FakeFlotilla store, FakeRows live, FakeExpiry clock) {
    this.store = store;
    this.rows = live.copy(row -> row.toBuilder().setExpiresAtMs(clock.dueMillis(row)).build());
    this.expiry = new FakeExpiry(rows, clock.now());
  }

  @Override
  public Cut cut() {
    return rows.cut(expiry.now());
  }

  @Override
  public CompletableFuture<GetResponse> getResponse(ByteString key) {
    Operation get = Operation.newBuilder().setGet(GetRequest.newBuilder().setKey(key)).build();
    return read(
        () -> Requests.checkKey(key),
        () -> new FakeOperations(rows, expiry).execute(key, get).getGet());
  }

  @Override
  public CompletableFuture<ScanResponse> scan(ScanRequest request) {
    return read(new Range(request)::check, () -> new FakeScans(rows, expiry).page(request));
  }

  @Override
  public CompletableFuture<Long> count(Range range) {
    return FirstRows.count(range, this::scan, this::countAll);
  }

  private CompletableFuture<Long> countAll(Range range) {
    return read(
        range.pageSize(1).limitBytes(0)::check,
        () -> new FakeScans(rows, expiry).selected(range.request()).count());
  }

  @Override
  public CompletableFuture<Void> release() {
    isClosed.set(true);
    return CompletableFuture.allOf();
  }

  private <T> CompletableFuture<T> read(Runnable check, Supplier<T> read) {
    return store.run(
        check,
        () -> {
          if (isClosed.get()) {
            throw new FlotillaException(FlotillaException.Code.TOO_OLD, "the view is closed");
          }
          return read.get();
        },
        result -> result);
  }
}
