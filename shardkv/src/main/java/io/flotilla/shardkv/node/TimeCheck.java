package io.flotilla.shardkv.node;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.Scope;
import io.flotilla.shardkv.expiry.SteadyClock;
import io.flotilla.shardkv.rules.state.Reservation;
import io.flotilla.shardkv.rules.state.ShardTime;
import io.flotilla.shardkv.service.Operations;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.Optional;

/** Compares this node's clock with itself and with its shards, once a second. Owned by the loop. */
public final class TimeCheck {
  private static final long INTERVAL_NANOS = 1_000_000_000;

  private final Meter meter;
  private final SteadyClock clock;
  private final Operations operations;
  private final NodeState nodeState;
  private long aheadMillis;

  TimeCheck(Meter meter, SteadyClock clock, Operations operations) {
    this.meter = meter;
    this.clock = clock;
    this.operations = operations;
    this.nodeState = operations.nodeState();
  }

  /** How far a shard's time is ahead of this node's clock; 0 if that is less than a minute. */
  public long aheadMillis() {
    return aheadMillis;
  }

  /** The step of the wall clock that expiry does not follow yet; 0 if there is none. */
  public long stepMillis() {
    return clock.doubtedMillis();
  }

  void start(Scope scope) {
    check();
    scope.every(INTERVAL_NANOS, this::check);
  }

  private void check() {
    long millis = clock.millis();
    aheadMillis = 0;
    for (OpenGroup group : nodeState.groups()) {
      long ahead = group.machine().newestTime() - millis;
      if (ahead > ShardTime.AHEAD_MILLIS_MAX) {
        aheadMillis = Math.max(aheadMillis, ahead);
        operations.checkShardTimes(group.gid());
      }
    }
    meter.gauge("flotilla_expiry_time_ahead_seconds", aheadMillis / 1e3);
    meter.gauge("flotilla_expiry_clock_step_seconds", stepMillis() / 1e3);
    Reservation first = ledReservation();
    meter.gauge(
        "flotilla_standby_timestamp_seconds",
        first.use() == Reservation.Use.STANDBY ? first.momentMillis() / 1e3 : Double.NaN);
    meter.gauge("flotilla_cluster_demoted", first.use() == Reservation.Use.DEMOTED ? 1 : 0);
  }

  /** The role of a cluster is in the reservation of its shard 0, whose leader alone reports it. */
  public Reservation ledReservation() {
    return nodeState.groups().stream()
        .filter(OpenGroup::isLedHere)
        .map(OpenGroup::firstReservation)
        .filter(Optional::isPresent)
        .map(Optional::get)
        .findFirst()
        .orElse(Reservation.NONE);
  }
}
