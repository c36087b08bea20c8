package io.flotilla.deploy.command;

import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import java.time.Duration;
import java.util.function.Predicate;

/** Keeps a command from taking a passing state, such as an election, for a fault. */
public final class SettledReports {
  /** Clients wait for so long by default. */
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  private static final long POLL_MILLIS = 250;

  private SettledReports() {}

  /** Asks again for a while, as long as the state {@code mayPass}. */
  public static NodeReports await(
      MonitorClient monitor, NodeReports first, Predicate<ClusterHealth> mayPass) {
    long begunNanos = System.nanoTime();
    NodeReports latest = first;
    while (mayPass.test(new ClusterHealth(latest))
        && System.nanoTime() - begunNanos < WAIT_MAX.toNanos()) {
      Await.pause(POLL_MILLIS);
      latest = Await.end(monitor.again(latest));
    }
    return latest.byAddress().isEmpty() ? first : latest;
  }
}
