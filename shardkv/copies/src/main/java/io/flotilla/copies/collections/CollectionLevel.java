package io.flotilla.copies.collections;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.handoff.Futures;
import io.flotilla.copies.line.JsonLine;
import java.util.concurrent.CompletableFuture;

/** Compares the feature level of a cluster with the one that collections and large strings need. */
public final class CollectionLevel {
  /** From this level on, a cluster takes every row. */
  public static final int HIGHEST = FeatureLevel.LARGE_STRINGS;

  private CollectionLevel() {}

  /** The level that a change needs; 0 if it is not of a collection. */
  public static int neededBy(JsonLine.Change change) {
    return change.isCollection()
        ? neededBy(change.key(), change.value().orElse(ByteString.EMPTY))
        : 0;
  }

  /** The level that a head or a page needs. */
  public static int neededBy(ByteString key, ByteString value) {
    return !PageKey.is(key) && CollectionRows.isString(value)
        ? FeatureLevel.LARGE_STRINGS
        : FeatureLevel.COLLECTIONS;
  }

  /** What follows the name of a cluster in the refusal of a row that needs this level. */
  public static String tooLowFor(int needed) {
    String what = needed == FeatureLevel.COLLECTIONS ? "collections" : "strings of over 1 MiB";
    return "needs feature level " + needed + " for " + what + "; " + FeatureLevel.ADVICE;
  }

  /**
   * Asks the controller. The result is the highest for a user who may not ask. Such a user writes
   * only by transactions, and the nodes of all releases refuse those that they cannot store.
   */
  public static CompletableFuture<Integer> of(FlotillaClient client) {
    return client
        .admin()
        .status()
        .thenApply(status -> status.getFeatureLevel())
        .exceptionallyCompose(
            failure ->
                Futures.causeOf(failure) instanceof FlotillaException refused
                        && refused.code() == FlotillaException.Code.PERMISSION_DENIED
                    ? CompletableFuture.completedFuture(HIGHEST)
                    : CompletableFuture.failedFuture(failure));
  }
}
