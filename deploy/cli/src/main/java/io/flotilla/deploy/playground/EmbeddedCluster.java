package io.flotilla.deploy.playground;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.net.InetAddresses;
import io.flotilla.base.tls.Tls;
import io.flotilla.client.AdminClient;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.SetPlacementRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A temporary cluster in this JVM. The test kit calls it by reflection from another class loader,
 * so its methods use only types of the JDK. Thread-safe.
 */
public final class EmbeddedCluster implements AutoCloseable {
  private static final int TEST_NODES = 3;
  private static final int TEST_GROUPS = 2;
  private static final int TEST_SHARDS = 16;
  private static final int SHARDS = 256;
  private static final int REPLICAS_MAX = 3;
  private static final int ATTEMPTS_MAX = 20;

  /** Below the ephemeral ports, so that no outgoing connection takes the port of a killed node. */
  private static final int BASE_PORT_MAX = 20_000;

  private static final int BASE_PORT_MIN = 10_000;

  private static final String TEST_SETTINGS =
      "raft: {profile: fast}\nfeed: {previous-values: ['']}\n";

  private final Layout layout;
  private final Servers servers;

  private EmbeddedCluster(Layout layout) {
    Shell shell = new Shell(InputStream.nullInputStream(), System.out, System.err, Map.of(), false);
    this.layout = layout;
    this.servers = new InProcessServers(layout, shell);
  }

  /** Starts the servers of a small cluster with quick elections, for tests. */
  public static EmbeddedCluster open() throws IOException {
    return open(TEST_NODES, TEST_GROUPS, TEST_SHARDS, TEST_SETTINGS, /* hasRedis= */ false);
  }

  /** Starts servers with the default settings, for benchmarks. */
  public static EmbeddedCluster open(int nodes, int groups) throws IOException {
    return open(nodes, groups, SHARDS, "", /* hasRedis= */ false);
  }

  /** The same with the Redis port. */
  public static EmbeddedCluster openWithRedis(int nodes, int groups) throws IOException {
    return open(nodes, groups, SHARDS, "", /* hasRedis= */ true);
  }

  /** A port that is in use leads to another attempt. */
  private static EmbeddedCluster open(
      int nodes, int groups, int shards, String settings, boolean hasRedis) throws IOException {
    int replicas = Math.min(nodes, REPLICAS_MAX);
    for (int attempt = 1; ; attempt++) {
      int basePort = ThreadLocalRandom.current().nextInt(BASE_PORT_MIN, BASE_PORT_MAX);
      // The layout refuses a wrong size before there is a directory to delete.
      Layout layout =
          new Layout(
              nodes,
              groups,
              replicas,
              shards,
              Path.of(""),
              basePort,
              false,
              settings,
              hasRedis,
              List.of());
      Path dir = Files.createTempDirectory("flotilla-cluster-").toAbsolutePath();
      EmbeddedCluster cluster = new EmbeddedCluster(layout.in(dir));
      try {
        cluster.startServers();
        return cluster;
      } catch (IOException | RuntimeException failure) {
        cluster.close();
        if (failure instanceof RuntimeException || attempt == ATTEMPTS_MAX) {
          throw failure;
        }
      }
    }
  }

  /** Makes a cluster of the servers, and returns when every shard is served. */
  public void bootstrap() {
    StartWait wait = new StartWait(servers, layout.nodeIds(), System.err::println);
    new ClusterSetup(layout, Tls.NONE, wait)
        .run(admin -> wait.until("placement is off", () -> disablePlacement(admin)));
  }

  /** Client addresses in node order. */
  public List<String> endpoints() {
    return layout.endpoints();
  }

  /** The addresses of the Redis port in node order; empty without it. */
  public List<String> redis() {
    return layout.redis();
  }

  /** Starts a killed node on its old ports and data. */
  public void restart(int node) throws IOException {
    servers.start(node);
  }

  /** Stops a node as a crash does. */
  public void kill(int node) {
    servers.kill(node);
  }

  /** Kills all nodes and deletes their data. */
  @Override
  public void close() throws IOException {
    layout.nodeIds().forEach(servers::kill);
    servers.close();
    MoreFiles.deleteRecursively(layout.dir(), RecursiveDeleteOption.ALLOW_INSECURE);
  }

  /** Only the caller moves replicas. */
  private static boolean disablePlacement(AdminClient admin) {
    admin.setPlacement(SetPlacementRequest.newBuilder().setEnabled(false).build()).join();
    return true;
  }

  private void startServers() throws IOException {
    // All ports first: the first node would otherwise call another program on a later node's port.
    for (int port : layout.ports()) {
      try (ServerSocket probe = new ServerSocket()) {
        probe.bind(new InetSocketAddress(InetAddresses.forString("127.0.0.1"), port));
      }
    }
    for (int node : layout.nodeIds()) {
      Files.writeString(layout.configFile(node), layout.config(node), UTF_8);
      servers.start(node);
    }
  }
}
