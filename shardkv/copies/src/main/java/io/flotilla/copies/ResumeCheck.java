package io.flotilla.copies;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Whether a cluster can continue from the position that a copy has stored. */
public final class ResumeCheck {
  private ResumeCheck() {}

  /** Whether it cannot. An undone position of release 0.4.0 is in its future. */
  public static boolean isGap(FlotillaException failure) {
    return failure.code() == Code.TOO_OLD || failure.code() == Code.FUTURE_VERSION;
  }

  /** Whether the cluster knows that it has lost changes that came before {@code token}. */
  public static CompletableFuture<Boolean> isUndone(FlotillaClient client, WatchToken token) {
    return isUndone(client, ByteString.EMPTY, token);
  }

  /** The same for the shards of one prefix, which needs only the right to read that prefix. */
  public static CompletableFuture<Boolean> isUndone(
      FlotillaClient client, ByteString prefix, WatchToken token) {
    // The start of a watch checks the history, and needs none of its changes.
    return client
        .watch(WatchSpec.prefix(prefix).from(token))
        .handle((watch, failure) -> {
          if (failure == null) {
            watch.close();
            return false;
          }
          if (Futures.causeOf(failure) instanceof FlotillaException known && isGap(known)) {
            return true;
          }
          throw new CompletionException(Futures.causeOf(failure));
        });
  }
}
