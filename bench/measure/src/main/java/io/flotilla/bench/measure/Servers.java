package io.flotilla.bench.measure;

import io.flotilla.bench.load.Crowd;
import io.flotilla.bench.load.Protocol;
import io.flotilla.bench.load.Target;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster as a user installs it: {@code flotilla server} with the launcher's own options for the
 * JVM, and a plain {@code init}. This version's library calls it, whatever its release.
 */
final class Servers {
  static final int FIRST_NODES = 3;
  static final int NODES_MAX = 9;
  static final int HEAP_MIB = 2_048;

  private static final int ADMIN_PORTS = 10;
  private static final int PEER_PORTS = 20;
  private static final long POLL_MILLIS = 400;

  /** It holds nothing but these servers, so they can fail and end without others. */
  final Site site;

  final String name;
  final Release release;

  /** A client beside that of {@link #store}, with time for calls on many keys. */
  final FlotillaClient client;

  private final int base =
      Site.freeBase(IntStream.rangeClosed(1, PEER_PORTS + NODES_MAX).toArray());
  private final int heapMib;
  private final String settings;
  private final List<Target> targets;
  private final Map<Integer, Process> nodes = new ConcurrentSkipListMap<>();

  /** Three servers with the default settings. */
  Servers(Site owner, String name, Release release) throws Exception {
    this(owner, name, release, HEAP_MIB, "");
  }

  /**
   * @param settings more lines for each node's file
   */
  Servers(Site owner, String name, Release release, int heapMib, String settings) throws Exception {
    this.site = owner.child();
    this.name = name;
    this.release = release;
    this.heapMib = heapMib;
    this.settings = settings;
    for (int node = 1; node <= FIRST_NODES; node++) {
      launch(node);
    }
    site.await(
        "the servers listen",
        () -> nodes.keySet().stream().allMatch(n -> Site.isListening(base + n)));
    site.run(
        "init", "" + release.command(), "init", "--controllers=" + controllers(), "--timeout=60s");
    ClientConfig config = ClientConfig.of(endpoints()).withDeadline(Duration.ofMinutes(3));
    client = site.own(FlotillaClient.connect(config));
    targets = site.own(new Crowd(1, Protocol.LIBRARY, config)).targets();
    awaitBalance();
  }

  /** The nodes that run now, called by one client. */
  Store store() {
    return new Store(name, nodes.values().stream().map(Process::toHandle).toList(), targets);
  }

  List<String> endpoints() {
    return IntStream.rangeClosed(1, FIRST_NODES).mapToObj(this::address).toList();
  }

  /** Starts a node, and does not wait for it. */
  void launch(int node) throws IOException {
    Path home = site.directory("node" + node).toAbsolutePath();
    Path file =
        Files.write(
            home.resolve("node.yaml"),
            List.of(
                "node:",
                "  id: " + node,
                "  host: h" + node,
                "  dir: " + home.resolve("data"),
                "listen:",
                "  client: " + address(node),
                "  admin: " + address(ADMIN_PORTS + node),
                "  peer: " + address(PEER_PORTS + node),
                "controllers: [" + controllers().replace(",", ", ") + "]",
                settings));
    ProcessBuilder command =
        new ProcessBuilder("" + release.command(), "server", "--config=" + file);
    command.environment().merge("JDK_JAVA_OPTIONS", " -Xmx" + heapMib + "m", String::concat);
    String log = name.replace(' ', '-') + "-" + node + (nodes.containsKey(node) ? "-again" : "");
    nodes.put(node, site.start(log, command));
  }

  /** Stops a node as a service manager does, and starts it again. */
  void restart(int node) throws IOException, InterruptedException {
    site.stop(Objects.requireNonNull(nodes.get(node)));
    launch(node);
  }

  /** Waits until every node leads groups, and neither replicas nor shards are left to move. */
  void awaitBalance() throws Exception {
    site.await(
        "the cluster is balanced",
        () -> {
          Thread.sleep(POLL_MILLIS);
          var placement = client.admin().placement().join();
          return placement.getBalanced()
              && placement.getNodesList().stream().filter(node -> node.getLeaders() > 0).count()
                  == nodes.size()
              && client.admin().query(-1).join().shards().stream()
                  .allMatch(shard -> shard.owner() != 0 && shard.owner() == shard.target());
        });
  }

  private String controllers() {
    return IntStream.rangeClosed(1, FIRST_NODES)
        .mapToObj(node -> node + "=" + address(node))
        .collect(Collectors.joining(","));
  }

  private String address(int offset) {
    return Site.HOST + ":" + (base + offset);
  }
}
