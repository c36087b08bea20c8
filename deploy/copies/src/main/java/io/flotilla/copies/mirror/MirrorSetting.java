package io.flotilla.copies.mirror;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaClient;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * What a mirror or a switch-over works with. Neither client may follow a successor.
 *
 * @param loop runs its timers
 * @param wallMillis the wall clock, for the floor of versions
 * @param interval the time between two cuts of a mirror
 * @param withUsers whether the standby gets the primary's users at its promotion
 * @param lostWrites empty if no write may be undone
 */
public record MirrorSetting(
    FlotillaClient primary,
    FlotillaClient standby,
    EventLoop loop,
    LongSupplier wallMillis,
    Duration interval,
    boolean withUsers,
    Optional<LostWrites> lostWrites,
    MirrorListener listener) {

  /** The setting for the other direction. */
  MirrorSetting turned() {
    return new MirrorSetting(
        /* primary= */ standby,
        /* standby= */ primary,
        loop,
        wallMillis,
        interval,
        withUsers,
        lostWrites,
        listener);
  }
}
