package io.flotilla.copies.restore;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.client.reserve.ReservedWriter;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.KeyScan;
import io.flotilla.v1.Purpose;

/** Reserves a cluster for a restore. */
record Reserving(FlotillaClient client, CopySeams seams) {
  static final String NO_ADMIN = "you are not an admin of the cluster";

  boolean isAllowed() {
    try {
      seams.await(client.reservations().first());
      return true;
    } catch (FlotillaException refused) {
      if (refused.code() != FlotillaException.Code.PERMISSION_DENIED) {
        throw refused;
      }
      return false;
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

  /**
   * Locks are no data: an application takes its own as soon as it finds the new cluster. A scan
   * leaves them out. The rows of a restore count, even the pages whose heads it has yet to write.
   */
  boolean hasData(ReservationSnapshot standing) {
    if (standing.rows() == 0 || !standing.memo().isEmpty()) {
      return standing.rows() > 0;
    }
    return new KeyScan(client, seams).findsAny();
  }
}
