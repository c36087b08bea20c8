package io.flotilla.bench.load;

/**
 * Measures whether a cluster falls further and further behind the schedule of an open loop.
 *
 * <p>Counting the operations does not show that. With enough slots all of them start on time, wait
 * in the cluster's queues, and are acknowledged after the end. The backlog at one moment does not
 * show it either, because any brief stall causes one. So this takes the smallest backlog in an
 * early third of the measured time and in the last third. A cluster that keeps the rate catches up
 * in both.
 */
final class Backlog {
  private static final double NANOS_A_SECOND = 1e9;

  private final long fromNanos;
  private final double rate;
  private final Window early;
  private final Window late;
  private long ended;

  /** A closed loop has the rate 0, and no backlog. */
  Backlog(long fromNanos, long toNanos, double rate) {
    this.fromNanos = fromNanos;
    this.rate = rate;
    double seconds = (toNanos - fromNanos) / NANOS_A_SECOND;
    // The first sixth is left out, because a load without a warm-up begins with no backlog at all.
    this.early = new Window(seconds / 6, seconds / 2);
    this.late = new Window(seconds * 2 / 3, seconds);
  }

  /** An operation has been acknowledged, possibly in the warm-up. */
  void acknowledged(long nowNanos) {
    if (rate > 0) {
      double now = (nowNanos - fromNanos) / NANOS_A_SECOND;
      ended++;
      early.see(now, ended / rate);
      late.see(now, ended / rate);
    }
  }

  /** By how many seconds of the schedule the backlog has grown, in half the measured time. */
  double growthSeconds() {
    return rate > 0 ? late.leastLag - early.leastLag : 0;
  }

  /** All times are seconds. The lags are off by the warm-up, which cancels in their difference. */
  private static final class Window {
    private final double from;
    private final double to;
    private double leastLag;

    Window(double from, double to) {
      this.from = from;
      this.to = to;
      this.leastLag = from;
    }

    void see(double now, double scheduleDone) {
      if (now < to) {
        leastLag = Math.min(leastLag, Math.max(now, from) - scheduleDone);
      }
    }
  }
}
