package io.flotilla.deploy.monitor;

import io.flotilla.base.Meter;
import io.flotilla.deploy.events.Event.Kind;
import io.flotilla.deploy.events.EventLog;
import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.v1.SiteRecord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.ToIntFunction;

/**
 * Turns the health of the cluster into gauges and events, on the controller's leader. A group that
 * has lost all its nodes appears in no other metric. Owned by the loop.
 */
final class ClusterWatch {
  private static final long INTERVAL_NANOS = 10_000_000_000L;

  private final NodeAccess node;
  private final EventLog log;
  private ClusterHealth.Status logged = ClusterHealth.Status.OK;
  private long askedNanos;

  ClusterWatch(NodeAccess node, EventLog log) {
    this.node = node;
    this.log = log;
    this.askedNanos = node.seams().loop().nanoTime();
  }

  /** The records of other sites are empty unless this node leads the controller. */
  void sample(long nowNanos, Optional<List<SiteRecord>> sites) {
    SiteGauges.export(node.seams().meter(), sites);
    if (sites.isEmpty()) {
      askedNanos = nowNanos;
      export(Optional.empty());
    } else if (nowNanos - askedNanos >= INTERVAL_NANOS) {
      askedNanos = nowNanos;
      CompletionStage<NodeReports> reports =
          new MonitorClient(node.seams().rpc(), MonitorClient.TIMEOUT)
              .reports(List.of(node.self().client()));
      reports.thenAccept(found -> node.seams().loop().execute(() -> judge(found)));
      StandbyWatch.ask(node, sites.get());
    }
  }

  private void judge(NodeReports reports) {
    if (reports.byAddress().isEmpty()) {
      return; // This node was stalled or is stopping. That says nothing about the cluster.
    }
    ClusterHealth health = new ClusterHealth(reports);
    export(Optional.of(health));
    if (health.status() == logged) {
      return;
    }
    logged = health.status();
    if (logged == ClusterHealth.Status.OK) {
      log.info(Kind.CLUSTER, "the cluster is healthy");
    } else {
      log.warn(Kind.CLUSTER, "the cluster is %s: %s", logged.label(), health.summary());
    }
  }

  /** Zero would claim a healthy cluster on a node that does not know. */
  private static double value(Optional<ClusterHealth> health, ToIntFunction<ClusterHealth> count) {
    return health.isPresent() ? count.applyAsInt(health.get()) : Double.NaN;
  }

  private void export(Optional<ClusterHealth> health) {
    Meter meter = node.seams().meter();
    meter.gauge("flotilla_cluster_nodes_down", value(health, ClusterHealth::nodesDown));
    meter.gauge(
        "flotilla_cluster_nodes_lagging", value(health, found -> found.nodesLagging().size()));
    meter.gauge(
        "flotilla_cluster_groups_unavailable", value(health, ClusterHealth::groupsUnavailable));
    meter.gauge("flotilla_cluster_groups_degraded", value(health, ClusterHealth::groupsDegraded));
    meter.gauge(
        "flotilla_cluster_shards_unavailable", value(health, ClusterHealth::shardsUnavailable));
    meter.gauge(
        "flotilla_cluster_tolerances_lost", value(health, found -> found.tolerancesLost().size()));
    meter.gauge(
        "flotilla_cluster_restoring",
        value(health, found -> found.standing().isInRestore() ? 1 : 0));
  }
}
