package io.flotilla.copies.restore;

import io.flotilla.client.reserve.ReservationSnapshot;
import io.flotilla.copies.line.JsonLine;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Where a restore writes. Its constructor refuses a cluster that is unfit, and changes nothing. */
interface Destination {
  /**
   * The reservations of a cluster whose admin restores all keys. It refuses one that has become
   * unfit.
   */
  default Optional<ReservationSnapshot> look() {
    return Optional.empty();
  }

  /** Prepares the cluster as the last {@link #look} has found it. */
  default void begin(RestorePlan plan) {}

  /** Whether all other writers are kept out, once it has begun. */
  default boolean isReserved() {
    return false;
  }

  /** Whether the records may replace keys that clients go on using. */
  default boolean replacesLiveKeys() {
    return false;
  }

  /** Once it has begun, what it keeps for a repetition. Otherwise that writes all again. */
  default Optional<RestoredParts> parts() {
    return Optional.empty();
  }

  /** Writes changes of different keys. Any thread. */
  CompletableFuture<?> write(Collection<JsonLine.Change> changes);

  /** Follows the last record, and makes the remaining writes and deletes. */
  void complete();

  /** Lets the clients in that {@link #begin} has kept out. */
  default void open() {}

  /** How many keys a complete restore of so many records has written or deleted. */
  default long touched(long records) {
    return records;
  }

  /** The state in which a failure has left the cluster, and what to do. */
  String unfinished();
}
