package io.flotilla.deploy.playground;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Finds free ports below the ephemeral ones. A port also looks free before its server has started,
 * and after it was killed. So each JVM has a range of its own, and hands it out in turn.
 */
public final class Ports {
  private static final int FIRST = 20_000;
  private static final int RANGES = 6;
  private static final int RANGE_PORTS = 2_000;

  /** A playground uses the start of five hundreds. So four of them fit side by side in those. */
  private static final int BLOCK_PORTS = 500;

  private static final int LANES = 4;
  private static final int LANE_PORTS = 25;
  private static final int BASES = RANGE_PORTS / BLOCK_PORTS * LANES;

  /** This JVM owns the range whose first port it listens on, until it ends. */
  private static final ServerSocket CLAIM =
      IntStream.range(0, RANGES)
          .mapToObj(range -> listen(FIRST + range * RANGE_PORTS))
          .flatMap(Optional::stream)
          .findFirst()
          .orElseThrow(() -> new IllegalStateException("other tests own all ranges of ports"));

  private static int next;

  private Ports() {}

  /** A base port whose playground ports are free. */
  public static synchronized int base(int nodes) {
    for (int tries = 0; tries < BASES; tries++) {
      int turn = next++ % BASES;
      int base = CLAIM.getLocalPort() + turn / LANES * BLOCK_PORTS + turn % LANES * LANE_PORTS;
      Layout layout = new Layout(nodes, 1, 1, 1, Path.of("/"), base).withRedis();
      if (layout.ports().stream().allMatch(Ports::isFree)) {
        return base;
      }
    }
    throw new IllegalStateException("no ports are free from " + CLAIM.getLocalPort() + " on");
  }

  private static boolean isFree(int port) {
    try (ServerSocket unused = bound(port)) {
      return unused.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  private static Optional<ServerSocket> listen(int port) {
    try {
      return Optional.of(bound(port));
    } catch (IOException taken) {
      return Optional.empty();
    }
  }

  private static ServerSocket bound(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
