package io.flotilla.shardctrler.users;

import io.flotilla.base.Meter;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import java.util.Arrays;
import java.util.Optional;

/** A token bucket for each user that holds one second of requests. Owned by the loop. */
public final class RequestRates {
  private static final long SECOND_NANOS = 1_000_000_000L;

  private final EventLoop loop;
  private final Meter meter;
  private final int perSecond;

  /** By user number, the time at which the bucket is full again. */
  private final long[] fullNanos = new long[UserRules.USERS_MAX + 1];

  public RequestRates(EventLoop loop, Meter meter, UsersConfig config) {
    this.loop = loop;
    this.meter = meter;
    this.perSecond = config.requestsPerSecond();
    Arrays.fill(fullNanos, loop.nanoTime());
  }

  /** A call may overdraw the bucket, so that one with many keys is not refused forever. */
  public Optional<RpcFailure> charge(int user, int requests) {
    if (perSecond == 0 || user == 0) {
      return Optional.empty();
    }
    long now = loop.nanoTime();
    long usedNanos = Math.max(0, fullNanos[user] - now);
    long costNanos = SECOND_NANOS / perSecond;
    if (usedNanos + costNanos > SECOND_NANOS) {
      meter.count("flotilla_users_requests_limited_total", 1);
      return Optional.of(
          new RpcFailure(
              RpcFailure.Code.BUSY,
              "the user is above its limit of "
                  + perSecond
                  + " requests a second (limits.user-requests)"));
    }
    fullNanos[user] = now + usedNanos + requests * costNanos;
    return Optional.empty();
  }
}
