package io.flotilla.peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.ignite.Ignite;
import org.apache.ignite.IgniteServer;
import org.apache.ignite.InitParameters;
import org.apache.ignite.lang.IgniteException;

/** One of three Ignite nodes. The first also creates the cluster and its table. */
public final class IgniteNode {
  private static final List<String> NAMES = List.of("ignite0", "ignite1", "ignite2");

  /** As many as Flotilla has groups. */
  private static final int PARTITIONS = 6;

  private static final long POLL_MILLIS = 500;

  /** By default, Ignite acknowledges a write before its log is on the disk. */
  private static final String CONFIG =
      """
      ignite {
        network {
          port: %2$d
          listenAddresses: ["%1$s"]
          nodeFinder { type: STATIC, netClusterNodes: [%5$s] }
        }
        clientConnector { port: %3$d, listenAddresses: ["%1$s"] }
        rest.port: %4$d
        raft.fsync: true
        storage.profiles: [{ name: default, engine: aipersist, sizeBytes: 2147483648 }]
      }
      """;

  /** It warns with a stack trace whenever two puts meet at a key, which would slow Ignite down. */
  private static final Logger REPLICAS =
      Logger.getLogger("org.apache.ignite.internal.replicator.ReplicaManager");

  private IgniteNode() {}

  /**
   * Takes its number from 0, the host, and the first of nine ports: three for clients, three for
   * nodes and three for REST. The file {@code ready} appears in the working directory of the first
   * node when the table has all its replicas.
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    REPLICAS.setLevel(Level.SEVERE);
    int number = Integer.parseInt(arguments[0]);
    Path config = configure(number, arguments[1], Integer.parseInt(arguments[2]));
    IgniteServer node =
        IgniteServer.start(NAMES.get(number), config, Path.of("work").toAbsolutePath());
    if (number == 0) {
      createCluster(node);
      createTable(node.api());
      Files.createFile(Path.of("ready"));
    }
    // A node joins the cluster only when it is asked to wait for that.
    node.waitForInitAsync().join();
    Thread.currentThread().join();
  }

  private static Path configure(int number, String host, int base) throws IOException {
    int nodes = NAMES.size();
    String all =
        IntStream.range(base + nodes, base + 2 * nodes)
            .mapToObj(port -> '"' + host + ":" + port + '"')
            .collect(Collectors.joining(", "));
    int port = base + number;
    return Files.writeString(
        Path.of("node.conf").toAbsolutePath(),
        String.format(Locale.ROOT, CONFIG, host, port + nodes, port, port + 2 * nodes, all));
  }

  /** Ignite refuses this until the nodes have found each other, which nothing else tells. */
  private static void createCluster(IgniteServer node) throws InterruptedException {
    InitParameters cluster =
        InitParameters.builder().clusterName("bench").metaStorageNodeNames(NAMES).build();
    while (true) {
      try {
        node.initCluster(cluster);
        return;
      } catch (IgniteException early) {
        System.err.println("The cluster cannot be created yet: " + early);
        Thread.sleep(POLL_MILLIS);
      }
    }
  }

  private static void createTable(Ignite ignite) throws InterruptedException {
    while (ignite.cluster().nodes().size() < NAMES.size()) {
      Thread.sleep(POLL_MILLIS);
    }
    ignite
        .sql()
        .executeScript(
            String.format(
                Locale.ROOT,
                """
                CREATE ZONE bench (PARTITIONS %d, REPLICAS %d) STORAGE PROFILES ['default'];
                CREATE TABLE kv (k VARBINARY(64) PRIMARY KEY, v VARBINARY(4096)) ZONE bench;
                """,
                PARTITIONS,
                NAMES.size()));
    while (healthyReplicas(ignite) < PARTITIONS * NAMES.size()) {
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static long healthyReplicas(Ignite ignite) {
    String query =
        "SELECT COUNT(*) FROM system.local_zone_partition_states"
            + " WHERE zone_name = 'BENCH' AND partition_state = 'HEALTHY'";
    try (var rows = ignite.sql().execute(null, query)) {
      return rows.next().longValue(0);
    } catch (IgniteException early) {
      // A cold JVM can exceed the time that Ignite allows for planning a query.
      System.err.println("The replicas cannot be counted yet: " + early);
      return 0;
    }
  }
}
