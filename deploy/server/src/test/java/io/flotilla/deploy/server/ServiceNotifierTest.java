package io.flotilla.deploy.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What systemd learns about a node. */
final class ServiceNotifierTest {
  private final List<String> received = new ArrayList<>();
  private String notReady = "catching up";
  private boolean awaitsInit;
  private boolean spawns = true;
  private boolean isBooting;
  private final ServiceNotifier notifier =
      new ServiceNotifier(() -> notReady, () -> awaitsInit, new FakeSystemd());

  @Test
  void theStartEndsOnlyWhenTheNodeIsReadyAndEachStatusIsSentOnce() throws Exception {
    notifier.report();
    notifier.report();
    notReady = "";
    notifier.report();
    notifier.report();
    notReady = "stopping";
    notifier.report();

    assertThat(received)
        .containsExactly(
            "STATUS=not ready: catching up",
            "STATUS=ready",
            "READY=1",
            "STATUS=not ready: stopping");
  }

  @Test
  void theStartOfANewClusterDoesNotWaitForInit() throws Exception {
    notifier.report();
    awaitsInit = true;
    notifier.report();

    assertThat(received).contains("READY=1");
  }

  @Test
  void aBootDoesNotWaitForOtherHosts() throws Exception {
    isBooting = true;
    notifier.report();

    assertThat(received).containsExactly("STATUS=not ready: catching up", "READY=1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "catching up"})
  void reportsGoOnAfterAFailedSpawn(String reason) throws Exception {
    notReady = reason;
    isBooting = true;
    spawns = false;
    notifier.report();
    spawns = true;
    notifier.report();

    assertThat(received).contains("READY=1");
  }

  private final class FakeSystemd implements ServiceNotifier.Systemd {
    @Override
    public void send(List<String> assignments) throws IOException {
      spawn();
      received.addAll(assignments);
    }

    @Override
    public boolean isBooting() throws IOException {
      spawn();
      return isBooting;
    }

    private void spawn() throws IOException {
      if (!spawns) {
        throw new IOException("error=11, Resource temporarily unavailable");
      }
    }
  }
}
