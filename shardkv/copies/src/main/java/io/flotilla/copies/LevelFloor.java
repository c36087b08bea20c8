package io.flotilla.copies;

import io.flotilla.base.FeatureLevel;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.v1.StatusResponse;

/**
 * Refuses a cluster of release 0.9 whose last upgrade was never finished. It would drop parts of a
 * copy.
 */
public final class LevelFloor {
  private LevelFloor() {}

  /** Returns the status, if the cluster is at the floor or above. */
  public static StatusResponse require(FlotillaClient client, CopySeams seams) {
    StatusResponse status = seams.await(client.admin().status());
    if (status.getFeatureLevel() < FeatureLevel.FLOOR) {
      throw CopyFailure.refused("%s", refusal(status.getCluster()));
    }
    return status;
  }

  /**
   * The same for a user who may not ask. Such a user writes only by transactions, and nodes refuse
   * those that they cannot store.
   */
  public static void requireIfVisible(FlotillaClient client, CopySeams seams) {
    try {
      require(client, seams);
    } catch (FlotillaException refused) {
      if (refused.code() != FlotillaException.Code.PERMISSION_DENIED) {
        throw refused;
      }
    }
  }

  /** Names the cause and the remedy. */
  public static String refusal(String cluster) {
    return "the cluster "
        + cluster
        + " is below feature level "
        + FeatureLevel.FLOOR
        + "; "
        + FeatureLevel.ADVICE;
  }
}
