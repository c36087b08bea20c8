package io.flotilla.shardkv.node;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.expiry.SteadyClock;
import io.flotilla.shardkv.rules.ShardTime;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.service.Operations;

/** Compares this node's clock with itself and with its shards, once a second. Owned by the loop. */
public final class TimeCheck {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  private final EventLoop loop;
  private final Meter meter;
  private final SteadyClock clock;
  private final Operations operations;
  private long aheadMillis;
  private boolean isStopped;

  TimeCheck(EventLoop loop, Meter meter, SteadyClock clock, Operations operations) {
    this.loop = loop;
    this.meter = meter;
    this.clock = clock;
    this.operations = operations;
  }

  /** How far a shard's time is ahead of this node's clock; 0 if that is less than a minute. */
  public long aheadMillis() {
    return aheadMillis;
  }

  /** The step of the wall clock that expiry does not follow yet; 0 if there is none. */
  public long stepMillis() {
    return clock.doubtedMillis();
  }

  void run() {
    if (isStopped) {
      return;
    }
    long millis = clock.millis();
    aheadMillis = 0;
    for (OpenGroup group : operations.groups()) {
      long ahead = group.machine().newestTime() - millis;
      if (ahead > ShardTime.AHEAD_MILLIS_MAX) {
        aheadMillis = Math.max(aheadMillis, ahead);
        operations.checkShardTimes(group.raft().id().gid());
      }
    }
    meter.gauge("flotilla_expiry_time_ahead_seconds", aheadMillis / 1e3);
    meter.gauge("flotilla_expiry_clock_step_seconds", stepMillis() / 1e3);
    loop.schedule(INTERVAL_NANOS, this::run);
  }

  void stop() {
    isStopped = true;
  }
}
