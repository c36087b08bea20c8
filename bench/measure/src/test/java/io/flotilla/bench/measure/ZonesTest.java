package io.flotilla.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.rpc.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only what crosses zones is delayed and counted. */
@Tag("process")
final class ZonesTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(200);

  @Test
  void aCallerInAnotherZoneWaitsForEachRoundTripAndIsCounted() throws Exception {
    try (Zones zones = new Zones(ROUND_TRIP);
        ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = ProcessScope.HOST + ":" + node.getLocalPort();
      zones.place(1, new ProcessBuilder(), address);
      assertThat(zones.route("a", address)).isEqualTo(address);

      try (Socket caller =
              new Socket(ProcessScope.HOST, HostPort.parse(zones.route("b", address)).port());
          Socket called = node.accept()) {
        assertThat(Driver.secondsOf(() -> echo(caller, called)))
            .isGreaterThanOrEqualTo(ROUND_TRIP.toMillis() / 1e3);
      }
      assertThat(zones.bytesBetween()).isEqualTo(2);
    }
  }

  private static void echo(Socket caller, Socket called) throws IOException {
    caller.getOutputStream().write(7);
    called.getOutputStream().write(called.getInputStream().read());
    assertThat(caller.getInputStream().read()).isEqualTo(7);
  }
}
