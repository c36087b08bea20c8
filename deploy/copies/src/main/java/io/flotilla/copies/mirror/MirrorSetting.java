package io.flotilla.copies.mirror;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaClient;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * What a mirror works with.
 *
 * @param loop runs its timers
 * @param wallMillis the wall clock, for the floor of versions
 * @param interval the time between two cuts
 * @param withUsers whether the standby gets the primary's users at its promotion
 */
public record MirrorSetting(
    FlotillaClient primary,
    FlotillaClient standby,
    EventLoop loop,
    LongSupplier wallMillis,
    Duration interval,
    boolean withUsers,
    MirrorListener listener) {}
