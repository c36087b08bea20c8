package io.flotilla.deploy.playground;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/** Finds free ports. */
public final class Ports {
  private static final int SPAN = 6_000;

  /**
   * The two JVMs of the tests have separate ranges, because the ports of a killed node look free.
   * Both are below the ephemeral ports.
   */
  private static final int FIRST = 20_000 + Integer.getInteger("flotilla.fork", 0) % 2 * SPAN;

  private Ports() {}

  /** A base port whose playground ports are free. */
  public static int base(int nodes) {
    while (true) {
      int base = FIRST + ThreadLocalRandom.current().nextInt(SPAN / 100 - 4) * 100;
      Layout layout = new Layout(nodes, 1, 1, 1, Path.of("/"), base).withRedis();
      if (layout.ports().stream().allMatch(Ports::isFree)) {
        return base;
      }
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
