package io.flotilla.client.core;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.View;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.handoff.GuardedLoop;
import io.flotilla.client.intake.CallOptions;
import io.flotilla.client.request.FirstRows;
import io.flotilla.client.view.Views;
import io.flotilla.v1.GetRequest;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A view whose reads have the deadline, the limits and the executor of the client's calls. */
public final class ClientView implements View {
  private final ClientCore core;
  private final CallOptions options;
  private final Views.Opened opened;

  public ClientView(ClientCore core, CallOptions options, Views.Opened opened) {
    this.core = core;
    this.options = options;
    this.opened = opened;
  }

  @Override
  public Cut cut() {
    return opened.cut();
  }

  @Override
  public CompletableFuture<GetResponse> getResponse(ByteString key) {
    GetRequest get = GetRequest.newBuilder().setKey(key).build();
    return counted(() -> opened.view().get(get, options.deadlineNanos()));
  }

  @Override
  public CompletableFuture<ScanResponse> scan(ScanRequest request) {
    return counted(() -> opened.view().scan(request, options.deadlineNanos()));
  }

  @Override
  public CompletableFuture<Long> count(Range range) {
    return FirstRows.count(
        range,
        this::scan,
        all -> counted(() -> opened.view().count(all.request(), options.deadlineNanos())));
  }

  @Override
  public CompletableFuture<Void> release() {
    return options.deliver(opened.view().drop());
  }

  private <T> CompletableFuture<T> counted(Supplier<CompletableFuture<T>> read) {
    if (core.seams.loop() instanceof GuardedLoop loop && loop.isBroken()) {
      return CompletableFuture.failedFuture(loop.failure(FlotillaException.Code.TOO_OLD));
    }
    return options.deliver(core.admission.counted(options, () -> timed(read.get())));
  }

  private <T> CompletableFuture<T> timed(CompletableFuture<T> read) {
    GuardedLoop.retime(read, options.deadlineNanos());
    return read;
  }
}
