package io.flotilla.copies.collections;

import io.flotilla.base.FeatureLevel;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.handoff.Futures;
import java.util.concurrent.CompletableFuture;

/** Finds out whether a cluster is below the feature level of collections. */
public final class CollectionLevel {
  /** What follows the name of such a cluster in a refusal. */
  public static final String TOO_LOW =
      "needs feature level " + FeatureLevel.SIXTH + " for collections; " + FeatureLevel.ADVICE;

  private CollectionLevel() {}

  /**
   * Asks the controller. The result is false for a user who may not ask. Such a user writes only by
   * transactions, and the nodes of all releases refuse those that they cannot store.
   */
  public static CompletableFuture<Boolean> isTooLow(FlotillaClient client) {
    return client
        .admin()
        .status()
        .thenApply(status -> status.getFeatureLevel() < FeatureLevel.SIXTH)
        .exceptionallyCompose(
            failure ->
                Futures.causeOf(failure) instanceof FlotillaException refused
                        && refused.code() == FlotillaException.Code.PERMISSION_DENIED
                    ? CompletableFuture.completedFuture(false)
                    : CompletableFuture.failedFuture(failure));
  }
}
