package io.flotilla.deploy.plan;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Reasons;
import io.flotilla.base.tls.Tls;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.config.Keys;
import io.flotilla.deploy.config.NodeSettings;
import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.sim.plan.Step;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.PlacementResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Asks a cluster what the steps need to know. Only an interrupt ends a wait early. One thread at a
 * time.
 */
final class ClusterProbe implements AutoCloseable {
  private static final long POLL_MILLIS = 100;

  /** A leader that has just been cut off still reports that it leads. */
  private static final long NOTICE_MILLIS = 3_000;

  private final Tls tls;
  private final Consumer<String> progress;
  private final FlotillaClient client;
  private final GrpcRpc rpc;
  private final MonitorClient monitor;

  /** The addresses are kept, because a step may need them while the controller is down. */
  private final Map<Integer, String> addresses = new TreeMap<>();

  ClusterProbe(List<String> endpoints, Tls tls, Consumer<String> progress) {
    this.tls = tls;
    this.progress = progress;
    this.client =
        FlotillaClient.connect(ClientConfig.of(endpoints).withTls(tls).withoutFollowing());
    this.rpc = new GrpcRpc(RpcLimits.DEFAULT, tls);
    this.monitor = new MonitorClient(rpc, MonitorClient.TIMEOUT);
  }

  /**
   * Reads the state from which a plan starts. {@code commands} names those that the plan defines.
   */
  PlanState.Start describe(Set<String> commands) {
    List<Integer> processes =
        learnNodes().stream()
            .filter(node -> node.getProcess() == 0)
            .map(node -> node.getNode().getNode())
            .toList();
    ShardMap map = map();
    Map<String, String> timing = new TreeMap<>();
    report(processes.get(0)).ifPresent(report -> timing.putAll(report.getSettingsMap()));
    timing.keySet().retainAll(List.of(Keys.HEARTBEAT.path(), Keys.ELECTION.path()));
    int replicas =
        map.groups().values().stream().mapToInt(group -> group.nodes().size()).max().orElse(0);
    return new PlanState.Start(
        processes,
        map.groups().keySet(),
        map.shardCount(),
        replicas,
        timing,
        Optional.of(commands));
  }

  Tls tls() {
    return tls;
  }

  Collection<String> endpoints() {
    return addresses.values();
  }

  Optional<String> host(int node) {
    return Optional.ofNullable(addresses.get(node)).map(address -> HostPort.parse(address).host());
  }

  ShardMap map() {
    return Await.end(client.admin().query(-1));
  }

  PlacementResponse placement() {
    return Await.end(client.admin().placement());
  }

  /** A reservation of its stop shows that a node has not restarted yet. */
  void awaitReady(int node) {
    waitWhile(
        () -> {
          Optional<NodeHealth> report = report(node);
          if (report.isEmpty()) {
            // The node may be new, or have come back at another address.
            var unused = learnNodes();
            return "node " + node + " does not respond";
          }
          if (report.get().getStopReserved()) {
            return "node " + node + " has not restarted";
          }
          String reason = report.get().getNotReady();
          return reason.isEmpty() ? "" : "node " + node + " is not ready: " + reason;
        });
  }

  void awaitSilence(int node) {
    waitWhile(() -> report(node).isPresent() ? "node " + node + " still responds" : "");
  }

  /** Waits until the controller and every group have a leader and a majority. */
  void awaitService() {
    Await.pause(NOTICE_MILLIS);
    waitWhile(
        () -> {
          NodeReports reports = Await.end(monitor.reports(List.copyOf(endpoints())));
          ClusterHealth health = new ClusterHealth(reports);
          if (reports.byAddress().isEmpty()) {
            return "no node responds";
          }
          return health.groupsUnavailable() > 0 ? health.summary() : "";
        });
  }

  /** The settings with which a node runs. */
  NodeSettings settings(int node) {
    String address = Objects.requireNonNull(addresses.get(node));
    return Await.end(new MonitorClient(rpc, Step.DEFAULT_LIMIT).file(address, "config.txt"))
        .map(text -> NodeSettings.parse(text.toStringUtf8()))
        .orElseThrow(
            () -> CommandFailure.of(Exit.NO, "node %d does not report its settings", node));
  }

  @Override
  public void close() {
    client.close();
    rpc.close();
  }

  List<NodeStatus> learnNodes() {
    List<NodeStatus> nodes = Await.end(client.admin().nodes()).getNodesList();
    nodes.forEach(each -> addresses.put(each.getNode().getNode(), each.getNode().getClient()));
    return nodes;
  }

  private Optional<NodeHealth> report(int node) {
    return Optional.ofNullable(addresses.get(node))
        .flatMap(address -> Await.end(monitor.report(address)));
  }

  /** Polls until there is no obstacle, and reports each new one. */
  private void waitWhile(Supplier<String> obstacles) {
    String said = "";
    while (true) {
      String obstacle;
      try {
        obstacle = obstacles.get();
      } catch (FlotillaException noController) {
        obstacle = Reasons.of(noController);
      }
      if (obstacle.isEmpty()) {
        return;
      }
      if (!obstacle.equals(said)) {
        progress.accept("still waiting: " + obstacle);
        said = obstacle;
      }
      Await.pause(POLL_MILLIS);
    }
  }
}
