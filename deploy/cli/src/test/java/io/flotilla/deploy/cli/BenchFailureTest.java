package io.flotilla.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code flotilla bench} against a port that never answers. */
@Tag("process")
final class BenchFailureTest {
  @Test
  void anyFailedOperationFailsTheMeasurement() throws IOException {
    CommandResult result = bench("--warmup=0 --seconds=1s --timeout=100ms");
    assertThat(result.exit()).isOne();
    assertThat(result.out()).contains("\"ops\":0");
    assertThat(result.err()).hasLineCount(1).contains("not valid", "operations failed");
  }

  @Test
  void anOperationThatHangsFromTheWarmUpOnFailsItToo() throws IOException {
    assertThat(bench("--warmup=1 --seconds=10ms --timeout=1.2s").exit()).isOne();
  }

  @Test
  void errorsCanBeAllowed() throws IOException {
    assertThat(bench("--warmup=0 --seconds=1 --timeout=100ms --allow-errors").succeeded().err())
        .contains("warning", "operations failed");
  }

  @Test
  void aFailedCleanUpDoesNotHideTheFailedLoad() throws IOException {
    CommandResult result = bench("--seconds=1 --warmup=0 --timeout=200ms --clean");

    assertThat(result.exit()).isOne();
    assertThat(result.err()).contains("--clean has failed", "the measurement is not valid");
  }

  private static CommandResult bench(String options) throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String line =
          "bench --workload=get --concurrency=1 --no-preload --json --endpoints=127.0.0.1:"
              + silent.getLocalPort();
      return CommandResult.run((line + " " + options).split(" "));
    }
  }
}
