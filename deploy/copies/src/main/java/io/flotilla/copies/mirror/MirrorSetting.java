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
public record MirrorSetting(
    FlotillaClient primary,
    FlotillaClient standby,
    CopySeams seams,
    Duration interval,
    boolean withUsers,
    Optional<LostWrites> lostWrites,
    MirrorListener listener) {

  Link source() {
    return new Link(primary, seams, Link.PRIMARY);
  }

  Link target() {
    return new Link(standby, seams, Link.STANDBY);
  }

  /** The setting for the other direction. */
  MirrorSetting turned() {
    return new MirrorSetting(
        /* primary= */ standby,
        /* standby= */ primary,
        seams,
        interval,
        withUsers,
        lostWrites,
        listener);
  }
}
