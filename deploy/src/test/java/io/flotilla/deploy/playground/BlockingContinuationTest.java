package io.flotilla.deploy.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.shell.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application that blocks the client's thread is told so, and the client goes on. */
@Timeout(120)
final class BlockingContinuationTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir static Path temp;
  private static Playground playground;
  private static ClientConfig config;

  @BeforeAll
  static void start() throws IOException {
    Layout layout = new Layout(1, 1, 1, 1, temp.resolve("node").toAbsolutePath(), Ports.base(1));
    playground = new Playground(layout, new InProcessServers(layout, Shell.real()), false);
    playground.start(line -> {});
    config = ClientConfig.of(layout.endpoints()).withDeadline(Duration.ofHours(1));
  }

  @AfterAll
  static void stop() {
    playground.close();
  }

  @Test
  void waitingForAnotherCallThrows() throws Exception {
    try (FlotillaClient client = FlotillaClient.connect(config)) {
      List<Callable<?>> waits =
          List.of(
              () -> client.get(KEY).join(),
              () -> client.put(KEY, KEY).get(),
              () -> client.get(KEY).thenApply(Optional::isEmpty).join(),
              () -> client.scan(KEY, 1, Optional.empty()).get(1, TimeUnit.HOURS),
              () -> client.admin().status().join());
      for (Callable<?> wait : waits) {
        assertThat(thrownInContinuation(client, wait))
            .isInstanceOf(IllegalStateException.class)
            .hasMessageContaining("thenCompose");
      }
      assertThat(client.put(KEY, KEY)).succeedsWithin(Duration.ofMinutes(1));
    }
  }

  @Test
  void waitingForAllOfSeveralCallsFailsThemBeforeTheirDeadline() throws Exception {
    try (FlotillaClient client = FlotillaClient.connect(config)) {
      assertThat(
              thrownInContinuation(
                  client,
                  () -> CompletableFuture.allOf(client.get(KEY), client.admin().nodes()).join()))
          .hasMessageContaining("a continuation blocks");
      assertThat(client.put(KEY, KEY)).succeedsWithin(Duration.ofMinutes(1));
    }
  }

  @Test
  void deadlinesHoldWhileAContinuationWaitsForALatch() throws Exception {
    try (FlotillaClient client =
        FlotillaClient.connect(config.withDeadline(Duration.ofMillis(500)))) {
      Callable<?> wait =
          () -> {
            CountDownLatch latch = new CountDownLatch(1);
            CompletableFuture<?> call = client.get(KEY);
            call.whenComplete((value, failure) -> latch.countDown());
            latch.await();
            return call.join();
          };
      assertThat(thrownInContinuation(client, wait)).hasMessageContaining("a continuation blocks");
    }
  }

  /** Repeats if the call was so fast that its continuation ran on the test's thread. */
  private static Throwable thrownInContinuation(FlotillaClient client, Callable<?> wait)
      throws Exception {
    Thread test = Thread.currentThread();
    Throwable thrown = null;
    while (thrown == null) {
      thrown =
          client
              .get(KEY)
              .handle(
                  (value, failure) ->
                      Thread.currentThread() == test ? null : catchThrowable(wait::call))
              .get();
    }
    return thrown;
  }
}
