package io.flotilla.embedded;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** The settings of a cluster on free ports, and the nodes that a test has started with them. */
final class Hosts implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private final Path dir;
  private final int controllers;
  private final List<Integer> ports = new ArrayList<>();
  private final List<FlotillaNode> started = new ArrayList<>();

  Hosts(Path dir, int controllers) {
    this.dir = dir;
    this.controllers = controllers;
    while (ports.size() < 2 * controllers) {
      // Below the ephemeral ports, so that no connection takes the port of a stopped node.
      int port = ThreadLocalRandom.current().nextInt(10_000, 20_000);
      if (!ports.contains(port) && isFree(port)) {
        ports.add(port);
      }
    }
  }

  static ServerSocket take(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }

  static boolean isFree(int port) {
    try {
      take(port).close();
      return true;
    } catch (IOException taken) {
      return false;
    }
  }

  int clientPort(int node) {
    return ports.get(2 * node - 2);
  }

  int peerPort(int node) {
    return ports.get(2 * node - 1);
  }

  Path dirOf(int node) {
    return dir.resolve("node" + node);
  }

  /** Each of {@code changes} is {@code key=value}. */
  Map<String, String> settings(int node, String... changes) {
    Map<String, String> settings = new TreeMap<>();
    settings.put("node.id", "" + node);
    settings.put("node.dir", dirOf(node).toString());
    settings.put("listen.client", "127.0.0.1:" + clientPort(node));
    settings.put("listen.peer", "127.0.0.1:" + peerPort(node));
    if (controllers > 1) {
      settings.put(
          "controllers",
          IntStream.rangeClosed(1, controllers)
              .mapToObj(id -> id + "=127.0.0.1:" + clientPort(id))
              .collect(joining(",")));
    }
    for (String change : changes) {
      settings.put(change.split("=", 2)[0], change.split("=", 2)[1]);
    }
    return settings;
  }

  FlotillaNode start(int node, String... changes) {
    FlotillaNode running = FlotillaNode.start(settings(node, changes));
    started.add(running);
    return running;
  }

  /** Starts all controllers, and waits until they are ready. */
  List<FlotillaNode> serve(String... changes) {
    List<FlotillaNode> nodes =
        IntStream.rangeClosed(1, controllers).mapToObj(id -> start(id, changes)).toList();
    nodes.forEach(node -> node.awaitReady(PATIENCE));
    return nodes;
  }

  void stopAll() {
    started.forEach(FlotillaNode::close);
    started.clear();
  }

  @Override
  public void close() {
    stopAll();
  }
}
