package io.flotilla.copies.mirror;

import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.CopySeams;
import java.time.Duration;
import java.util.Optional;

/**
 * What a mirror or a switch-over works with. Neither client may follow a successor.
 *
 * @param interval the time between two cuts of a mirror
 * @param withUsers whether the standby gets the primary's users at its promotion
 * @param lostWrites empty if no write may be undone
 */
public record MirrorContext(
    FlotillaClient primary,
    FlotillaClient standby,
    CopySeams seams,
    Duration interval,
    boolean withUsers,
    Optional<LostWriteSink> lostWrites,
    MirrorListener listener) {

  ClusterConnection source() {
    return new ClusterConnection(primary, seams, ClusterConnection.PRIMARY);
  }

  ClusterConnection target() {
    return new ClusterConnection(standby, seams, ClusterConnection.STANDBY);
  }

  /** The context for the other direction. */
  MirrorContext turned() {
    return new MirrorContext(
        /* primary= */ standby,
        /* standby= */ primary,
        seams,
        interval,
        withUsers,
        lostWrites,
        listener);
  }
}
