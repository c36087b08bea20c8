package io.flotilla.copies.restore;

import io.flotilla.base.FeatureLevel;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.copies.CopySeams;
import io.flotilla.v1.Purpose;
import java.util.Optional;

/** Reserves a cluster for a restore. */
record Reserving(FlotillaClient client, CopySeams seams) {
  static final String NO_ADMIN = "you are not an admin of the cluster";

  /** Why this caller cannot reserve the cluster; empty if it can. */
  Optional<String> obstacle() {
    try {
      if (seams.await(client.admin().status()).getFeatureLevel() < FeatureLevel.RESERVATIONS) {
        return Optional.of("the cluster is below feature level 4");
      }
      seams.await(client.reservations().first());
      return Optional.empty();
    } catch (FlotillaException refused) {
      if (refused.code() != FlotillaException.Code.PERMISSION_DENIED) {
        throw refused;
      }
      return Optional.of(NO_ADMIN);
    }
  }

  /**
   * Keeps all other writers out.
   *
   * @param closes whether readers are kept out too
   */
  ReservedWriter reserve(ReservationSnapshot seen, long floor, boolean closes) {
    ReservedWriter writer =
        seams.await(
            closes ? client.reservations().nextClosing(seen) : client.reservations().next(seen));
    seams.await(writer.reserve(Purpose.RESTORE, floor));
    return writer;
  }
}
