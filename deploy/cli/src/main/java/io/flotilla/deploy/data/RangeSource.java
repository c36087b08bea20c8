package io.flotilla.deploy.data;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.View;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where a command reads its range: in a view, or in the shards as they are at each page. */
final class RangeSource implements AutoCloseable {
  private final FlotillaClient client;
  private final Optional<View> view;

  private RangeSource(FlotillaClient client, Optional<View> view) {
    this.client = client;
    this.view = view;
  }

  /** Checks {@code range} first, so that bad input pauses no writer. */
  static RangeSource open(FlotillaClient client, Range range, boolean isConsistent) {
    range.check();
    return new RangeSource(
        client, isConsistent ? Optional.of(Await.end(client.view())) : Optional.empty());
  }

  /** Asks for a page, for {@link #await}. */
  CompletableFuture<ScanResponse> scan(ScanRequest request) {
    return view.map(moment -> moment.scan(request)).orElseGet(() -> client.scan(request));
  }

  long count(Range range) {
    return await(view.map(moment -> moment.count(range)).orElseGet(() -> client.count(range)));
  }

  /** Waits for a read, which the client ends at its deadline. */
  <T> T await(CompletableFuture<T> read) {
    try {
      return Await.end(read);
    } catch (FlotillaException failure) {
      if (failure.code() == FlotillaException.Code.TOO_OLD) {
        throw CommandFailure.of(
            Exit.NO, "%s; not all keys were read: run the command again", Reasons.of(failure));
      }
      throw failure;
    }
  }

  /** Waits for the nodes, because the process may end next. */
  @Override
  public void close() {
    view.ifPresent(moment -> Await.end(moment.release()));
  }
}
