package io.flotilla.deploy.residents;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.tls.Tls;
import io.flotilla.base.tls.TlsFiles;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.backup.ShellSeams;
import io.flotilla.deploy.bootstrap.FirstAdmin;
import io.flotilla.deploy.certs.CertificateDirectory;
import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.playground.RealCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/** Real servers with TLS and all that the residents need, and the commands that reach them. */
final class RealSite implements Site, AutoCloseable {
  private static final String SETTINGS =
      "feed:\n  history-size: 64MiB\n  previous-values: [" + Home.PREFIX + "]\n";

  /** So long that no pause of a busy machine ends a lock. */
  private static final Duration LOCK_TTL = Duration.ofMinutes(10);

  final RealCluster cluster;
  private final Path certificates;
  private final List<FlotillaClient> clients = new ArrayList<>();
  private final Map<String, FlotillaClient> byUser = new TreeMap<>();

  /** A cluster that does not run yet. */
  RealSite(int nodes, Path directory) {
    cluster =
        new RealCluster(nodes, 2, nodes, 4, directory)
            .withTls(true)
            .withRedis()
            .withSettings(SETTINGS);
    certificates = directory.resolve("certs");
  }

  /** Runs {@code flotilla} as the admin. */
  CommandResult run(String... arguments) {
    TlsFiles admin = cluster.adminFiles();
    Map<String, String> env =
        Map.of(
            "FLOTILLA_ENDPOINTS", String.join(",", cluster.endpoints()),
            "FLOTILLA_CA", admin.ca().toString(),
            "FLOTILLA_CERT", admin.cert().toString(),
            "FLOTILLA_KEY", admin.key().toString());
    return CommandResult.run(env, new byte[0], arguments);
  }

  @Override
  public FlotillaClient connect() {
    return connect(cluster.tls());
  }

  @Override
  public FlotillaClient operator() {
    return byUser.computeIfAbsent(FirstAdmin.DEFAULT_NAME, _ -> connect());
  }

  @Override
  public <T> T visit(FlotillaClient client, Function<Home, T> step) {
    return step.apply(
        new Home(
            client,
            client.blocking(),
            new ShellSeams(Shell.real()),
            LOCK_TTL,
            this::redis,
            user -> byUser.computeIfAbsent(user, this::logIn)));
  }

  @Override
  public ClusterHealth health() {
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, cluster.tls())) {
      return new ClusterHealth(
          new MonitorClient(rpc, DEADLINE).reports(cluster.endpoints()).join());
    }
  }

  @Override
  public void pass(Duration time) {
    Await.pause(time.toMillis());
  }

  @Override
  public void close() {
    clients.forEach(FlotillaClient::close);
    cluster.close();
  }

  private FlotillaClient connect(Tls tls) {
    clients.add(
        FlotillaClient.connect(
            ClientConfig.of(cluster.endpoints()).withTls(tls).withDeadline(DEADLINE)));
    return clients.getLast();
  }

  private FlotillaClient logIn(String user) {
    try {
      new CertificateDirectory(certificates, Duration.ofDays(365)).issueUser(user);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return connect(Tls.forClient(CertificateDirectory.files(certificates, user)));
  }

  private List<String> redis(List<String> command) {
    try (Jedis jedis = new Jedis(this::openRedis)) {
      Object reply =
          jedis.sendCommand(
              Protocol.Command.valueOf(command.getFirst()),
              command.stream().skip(1).toArray(String[]::new));
      return reply instanceof List<?> items
          ? items.stream().map(item -> new String((byte[]) item, StandardCharsets.UTF_8)).toList()
          : List.of();
    }
  }

  private Socket openRedis() {
    HostPort port = HostPort.parse(cluster.redis().getFirst());
    try {
      return cluster.tls().httpsContext().getSocketFactory().createSocket(port.host(), port.port());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
