package io.flotilla.deploy.residents;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.bench.simulation.copies.AwaitingStore;
import io.flotilla.bench.simulation.copies.SimProcess;
import io.flotilla.bench.simulation.mix.users.UserGate;
import io.flotilla.bench.simulation.workload.redis.RedisLink;
import io.flotilla.client.AdminClient;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.events.EventLog;
import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.deploy.monitor.NodeMonitor;
import io.flotilla.deploy.monitor.ProcessFacts;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.raft.host.DiskQuota;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.raft.host.NodeRole;
import io.flotilla.shardctrler.service.ControllerRole;
import io.flotilla.shardctrler.users.UsersConfig;
import io.flotilla.shardkv.DataRole;
import io.flotilla.shardkv.history.HistoryLimits;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.rules.PreviousValues;
import io.flotilla.sim.Simulation;
import io.flotilla.v1.Grant;
import io.flotilla.v1.PlacementResponse;
import io.flotilla.v1.SetPlacementRequest;
import io.flotilla.v1.UserChange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A simulated cluster whose nodes have all that the residents need, and a server's monitor. */
final class SimSite implements Site {
  private static final Duration LOCK_TTL = Duration.ofSeconds(15);
  private static final Duration WAIT_MAX = Duration.ofMinutes(10);
  static final long DISK_MARGIN_BYTES = 1 << 20;

  final SimCluster cluster;
  private final Simulation simulation;
  private final String name;
  private final List<String> endpoints;
  private final Map<Integer, NodeMonitor> monitors = new TreeMap<>();
  private final Map<String, UserGate> gates = new TreeMap<>();
  private final Map<String, FlotillaClient> visitors = new TreeMap<>();
  private int machines;

  /**
   * Restarts a new cluster with these settings. One without groups gets them from placement.
   *
   * @param name what its addresses begin with
   */
  SimSite(SimCluster cluster, String name) {
    this.cluster = cluster;
    this.simulation = cluster.simulation();
    this.name = name;
    this.endpoints = new ArrayList<>(cluster.addresses());
    Users.VISITORS.forEach(user -> gates.put(user, new UserGate(user)));
    cluster.nodes().forEach(node -> equip(node, _ -> {}));
    until(
        "all nodes have started", () -> cluster.nodes().stream().allMatch(ClusterNode::isStarted));
    pass(Duration.ofSeconds(5));
    if (cluster.config().groups() == 0) {
      await(admin().setPlacement(SetPlacementRequest.newBuilder().setEnabled(true).build()));
      awaitBalance();
    }
    UserChange.Add.Builder root =
        UserChange.Add.newBuilder().addGrants(Grant.newBuilder().setRole(Grant.Role.ADMIN));
    await(admin().changeUser(UserChange.newBuilder().setName("root").setAdd(root).build()));
  }

  /** Gives later applications the endpoints of the standby too. */
  void tellClientsOf(SimSite standby) {
    endpoints.addAll(standby.cluster.addresses());
  }

  /** Starts a further node, whose settings {@code change} may alter. */
  ClusterNode addNode(Consumer<ClusterNode> change) {
    ClusterNode node = cluster.addNode();
    equip(node, change);
    return node;
  }

  ClusterNode node(int id) {
    return cluster.nodes().get(id - 1);
  }

  void kill(int id) {
    node(id).process().crash(true);
  }

  void killAll() {
    cluster.nodes().forEach(node -> kill(node.id()));
  }

  AdminClient admin() {
    return operator().admin();
  }

  void awaitBalance() {
    long end = simulation.now() + WAIT_MAX.toNanos();
    PlacementResponse placement;
    do {
      pass(Duration.ofSeconds(2));
      placement = await(admin().placement());
      assertThat(simulation.now()).as("no balance: %s", placement).isLessThan(end);
    } while (!placement.getBalanced());
  }

  /** A process on a machine of its own. */
  SimProcess process() {
    return new SimProcess(simulation, machine());
  }

  /** Waits for a call, and throws its failure as it is. */
  <T> T await(CompletableFuture<T> call) {
    until("a call ends", call::isDone);
    try {
      return call.join();
    } catch (CompletionException failed) {
      Throwables.throwIfUnchecked(failed.getCause());
      throw failed;
    }
  }

  void until(String what, BooleanSupplier condition) {
    assertThat(simulation.runUntil(condition, WAIT_MAX.toNanos())).as(what).isTrue();
  }

  @Override
  public FlotillaClient connect() {
    ClientConfig config = ClientConfig.of(endpoints).withDeadline(DEADLINE);
    return cluster.client(machine(), config, UnaryOperator.identity());
  }

  @Override
  public FlotillaClient operator() {
    return cluster.operator();
  }

  @Override
  public <T> T visit(FlotillaClient client, Function<Home, T> step) {
    SimProcess process = process();
    Home home =
        new Home(
            client,
            new AwaitingStore(client, process).blocking(),
            process,
            LOCK_TTL,
            command -> redis(process, command),
            user -> visitors.computeIfAbsent(user, this::logIn));
    try {
      return await(process.call(() -> step.apply(home)));
    } finally {
      if (process.isRunning()) {
        process.kill();
      }
    }
  }

  @Override
  public ClusterHealth health() {
    Map<String, NodeHealth> reports = new TreeMap<>();
    monitors.forEach((id, monitor) -> {
      if (node(id).isStarted()) {
        reports.put(
            name + ClusterNode.clientAddress(id),
            monitor.report(0).setNode(id).setNotReady(monitor.notReady()).build());
      }
    });
    return new ClusterHealth(new NodeReports(reports));
  }

  @Override
  public void pass(Duration time) {
    simulation.runFor(time.toNanos());
  }

  private String machine() {
    return name + "machine" + ++machines;
  }

  private FlotillaClient logIn(String user) {
    return cluster.client(machine(), DEADLINE, gates.get(user)::client);
  }

  private List<String> redis(SimProcess process, List<String> command) {
    int id = cluster.nodes().stream().filter(ClusterNode::isStarted).findFirst().orElseThrow().id();
    RedisLink link =
        new RedisLink(simulation, process.name(), name + ClusterNode.redisAddress(id, false));
    CompletableFuture<List<Reply>> replies = new CompletableFuture<>();
    link.send(List.of(Request.of(command.toArray(String[]::new))), replies::complete);
    Reply reply = process.await(replies).getFirst();
    link.close();
    return switch (reply) {
      case Reply.Failure failure -> throw new AssertionError(command.getFirst() + ": " + failure);
      case Reply.Aggregate all ->
          all.items().stream().map(item -> ((Reply.Bulk) item).bytes().toStringUtf8()).toList();
      default -> List.of();
    };
  }

  private void equip(ClusterNode node, Consumer<ClusterNode> change) {
    node.checkUsers(UsersConfig.DEFAULT);
    gates.values().forEach(gate -> node.wrapServerMore(server -> gate.server(server, node)));
    node.serveRedis(true);
    node.keepHistory(new HistoryLimits(16 << 20, Duration.ofDays(1)));
    node.keepPrevious(PreviousValues.of(List.of(copyFromUtf8(Home.PREFIX))));
    node.configureMore(config -> config.withQuota(new DiskQuota("/data", DISK_MARGIN_BYTES)));
    node.addRoles((controller, data) -> List.of(monitor(controller, data)));
    change.accept(node);
    node.process().crash(false);
    node.restart();
  }

  private NodeRole monitor(ControllerRole controller, DataRole data) {
    return new NodeRole() {
      @Override
      public void start(NodeAccess node) {
        ProcessFacts facts = new ProcessFacts(Map.of(), _ -> 0, Optional::empty);
        EventLog log = new EventLog(() -> Instant.EPOCH, List.of(), _ -> {});
        NodeMonitor monitor = new NodeMonitor(node, controller, data.node(), facts, log);
        monitors.put(node.identity().node(), monitor);
        monitor.start();
      }

      @Override
      public void stop() {}
    };
  }
}
