package io.flotilla.shardctrler.users;

import io.flotilla.base.Meter;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.UserBuckets;
import io.flotilla.base.runtime.EventLoop;
import java.util.Optional;

/** A token bucket for each user that holds one second of requests. Owned by the loop. */
public final class RequestRates {

  private final EventLoop loop;
  private final Meter meter;
  private int perSecond;
  private UserBuckets buckets;

  public RequestRates(EventLoop loop, Meter meter, UsersConfig config) {
    this.loop = loop;
    this.meter = meter;
    this.perSecond = config.requestsPerSecond();
    this.buckets = new UserBuckets(perSecond, perSecond);
  }

  /** Takes the rate of {@code config}. If that is another one, each user gets a full bucket. */
  public void configure(UsersConfig config) {
    if (perSecond != config.requestsPerSecond()) {
      perSecond = config.requestsPerSecond();
      buckets = new UserBuckets(perSecond, perSecond);
    }
  }

  /** A call may overdraw the bucket, so that one with many keys is not refused forever. */
  public Optional<RpcFailure> charge(int user, int requests) {
    if (perSecond == 0 || user == 0) {
      return Optional.empty();
    }
    long now = loop.nanoTime();
    if (!buckets.allows(user, now)) {
      meter.count("flotilla_users_requests_limited_total", 1);
      return Optional.of(
          new RpcFailure(
              RpcFailure.Code.BUSY,
              "the user is above its limit of "
                  + perSecond
                  + " requests/s (limits.user-requests)"));
    }
    buckets.charge(user, requests, now);
    return Optional.empty();
  }
}
