package io.flotilla.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.base.runtime.LoopFuture;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Secrets;
import io.flotilla.client.coordination.HeldLock;
import io.flotilla.embedded.FlotillaNode;
import io.flotilla.testkit.FakeFlotilla;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.StandardEnvironment;

/** The starter with a real node. */
@Tag("process")
final class EmbeddedNodeTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withPropertyValues("flotilla.deadline=1m")
          .withConfiguration(
              AutoConfigurations.of(
                  FlotillaAutoConfiguration.class,
                  FlotillaNodeAutoConfiguration.class,
                  ApplicationAvailabilityAutoConfiguration.class));

  @TempDir Path temp;

  @Test
  void availabilityFollowsTheNode() throws IOException {
    withNode(settings(1))
        .run(
            context -> {
              FlotillaNode node = context.getBean(FlotillaNode.class);
              node.awaitReady(PATIENCE);
              assertThat(states(context)).isEqualTo("CORRECT ACCEPTING_TRAFFIC");

              Files.delete(temp.resolve("node1/LOCK"));
              node.failure().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
              assertThat(states(context)).isEqualTo("BROKEN REFUSING_TRAFFIC");
            });
  }

  @Test
  void emptyNodeOfAKnownClusterStartsButIsNotReady() throws IOException {
    withNode(settings(1))
        .withPropertyValues("flotilla.cluster-id=flotilla-7a288d-b0303837")
        .run(
            context -> {
              FlotillaNode node = context.getBean(FlotillaNode.class);
              assertThatThrownBy(() -> node.awaitReady(Duration.ofSeconds(3)))
                  .hasMessageContaining("flotilla-7a288d-b0303837");
              assertThat(states(context)).isEqualTo("CORRECT REFUSING_TRAFFIC");
            });
  }

  @Test
  void shutdownReleasesTheLocksBeforeTheNodeStops() throws IOException {
    // Spring's YAML reader turns "off" into "false".
    ApplicationContextRunner application =
        withNode(settings(1)).withPropertyValues("flotilla.server.listen.redis=false");
    for (int start = 0; start < 2; start++) {
      application.run(
          context -> {
            context.getBean(FlotillaNode.class).awaitReady(PATIENCE);
            var store =
                context.getBean(FlotillaClient.class).blocking().withLockTtl(Duration.ofHours(1));
            assertThat(store.tryLock("job", Duration.ofSeconds(30))).isPresent();
          });
    }
  }

  @Test
  void onlyAnIdStartsANodeAndNeverInATest() throws IOException {
    ApplicationContextRunner application = withNode(settings(1));
    application
        .withPropertyValues("flotilla.test-kit=fake")
        .run(
            context ->
                assertThat(context)
                    .hasSingleBean(FakeFlotilla.class)
                    .doesNotHaveBean(FlotillaNode.class));
    application
        .withPropertyValues("flotilla.server.node.id=")
        .run(
            context ->
                assertThat(context)
                    .hasSingleBean(FlotillaClient.class)
                    .doesNotHaveBean(FlotillaNode.class));
    application
        .withClassLoader(new FilteredClassLoader(FlotillaNode.class))
        .run(context -> assertThat(context).getFailure().hasMessageContaining("flotilla-embedded"));
    application
        .withPropertyValues("flotilla.server.raft.leese=true")
        .run(context -> assertThat(context).getFailure().hasMessageContaining("'raft.lease'"));
    assertThat(temp).isEmptyDirectory();
  }

  @Test
  void settingsMayBeListsVariablesAndCamelCase() {
    StandardEnvironment environment = new StandardEnvironment();
    TestPropertyValues.of(
            "flotilla.server.controllers[0]=1=a:1",
            "flotilla.server.controllers[1]=2=b:1",
            "flotilla.server.feed.previous-values[0]=",
            "flotilla.server.limits.logTail=1MiB",
            "flotilla.server.limits.disk-reserve=1MiB")
        .applyTo(environment);
    TestPropertyValues.of("FLOTILLA_SERVER_NODE_ID=2", "FLOTILLA_SERVER_LIMITS_DISK_RESERVE=2MiB")
        .applyTo(environment, TestPropertyValues.Type.SYSTEM_ENVIRONMENT);

    assertThat(NodeProperties.settings(environment, FlotillaNode.settingNames()))
        .isEqualTo(
            Map.of(
                "controllers", "1=a:1,2=b:1",
                "feed.previous-values", "''",
                "limits.log-tail", "1MiB",
                "limits.disk-reserve", "2MiB",
                "node.id", "2"));
  }

  @Test
  void clientOutlivesItsOwnErrorAndARotationOfItsToken() throws Exception {
    Map<String, String> settings = withTls(settings(1), "required");
    flotilla("certs ca --dir " + temp);
    flotilla("certs node 1 127.0.0.1 --dir " + temp);
    String admin =
        String.format(
            " --endpoints %s --ca %2$s/ca.crt --cert %2$s/node1.crt --key %2$s/node1.key",
            settings.get("listen.client"), temp);
    Path token = Files.createTempFile(temp, "token", "");
    try (FlotillaNode node = FlotillaNode.start(settings)) {
      node.awaitReady(PATIENCE);
      Files.writeString(token, flotilla("ctl user token admin" + admin));
      runner
          .withPropertyValues(
              "flotilla.endpoints=" + settings.get("listen.client"),
              "flotilla.ca=" + temp.resolve("ca.crt"),
              "flotilla.token-file=" + token)
          .run(
              context -> {
                FlotillaClient client = context.getBean(FlotillaClient.class);
                CompletableFuture<Long> first = client.increment("calls", 1);
                first.join();
                String old = Files.readString(token).strip();
                String id = Secrets.describe(old, Instant.EPOCH, PATIENCE).getId();

                Files.writeString(token, flotilla("ctl user token admin" + admin));
                flotilla("ctl user token admin --revoke " + id + admin);
                assertThat(client.increment("calls", 1).join()).isEqualTo(2);

                HeldLock held = client.coordination().lock("job").join();
                CompletableFuture<?> pending = client.coordination().lock("job");
                ((LoopFuture<?>) first).loop().reportError(new OutOfMemoryError());
                assertThatThrownBy(pending::join).hasCauseInstanceOf(FlotillaException.class);
                awaitAnswer(client);
                assertThat(client.increment("calls", 1).join()).isEqualTo(3);
                assertThat(held.isHeld()).isTrue();
              });
    }
  }

  @Test
  void rollingRestartsTurnTlsOnUnderTheNodesOwnClients() throws Exception {
    flotilla("certs ca --dir " + temp);
    List<Map<String, String>> settings = List.of(settings(1), settings(2), settings(3));
    List<String> controllers = new ArrayList<>();
    for (Map<String, String> each : settings) {
      flotilla("certs node " + each.get("node.id") + " 127.0.0.1 --dir " + temp);
      controllers.add(each.get("node.id") + "=" + each.get("listen.client"));
    }
    settings.forEach(each -> each.put("controllers", String.join(",", controllers)));
    List<FlotillaNode> nodes = new ArrayList<>();
    try {
      settings.forEach(each -> nodes.add(FlotillaNode.start(each)));
      nodes.forEach(node -> node.awaitReady(PATIENCE));
      long calls = 0;
      for (String mode : List.of("both", "required")) {
        for (int i = 0; i < nodes.size(); i++) {
          nodes.get(i).close();
          nodes.set(i, FlotillaNode.start(withTls(settings.get(i), mode)));
          nodes.get(i).awaitReady(PATIENCE);
          for (FlotillaNode node : nodes) {
            FlotillaClient client = node.client().withDeadline(PATIENCE);
            assertThat(client.increment("calls", 1).join()).isEqualTo(++calls);
          }
        }
      }
    } finally {
      nodes.forEach(FlotillaNode::close);
    }
  }

  /** Calls fail until the client has restarted. */
  private static void awaitAnswer(FlotillaClient client) throws InterruptedException {
    for (int i = 0; i < 100 && client.get("calls").handle((row, no) -> no != null).join(); i++) {
      Thread.sleep(100);
    }
  }

  /** The states after the events that Boot sends at the end of a start. */
  private static String states(ApplicationContext context) {
    AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
    AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
    ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
    return availability.getLivenessState() + " " + availability.getReadinessState();
  }

  private ApplicationContextRunner withNode(Map<String, String> settings) {
    return runner.withPropertyValues(
        settings.entrySet().stream().map(each -> "flotilla.server." + each).toArray(String[]::new));
  }

  private Map<String, String> settings(int id) throws IOException {
    try (ServerSocket client = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new TreeMap<>(
          Map.of(
              "node.id", "" + id,
              "node.dir", temp.resolve("node" + id).toString(),
              "listen.client", "127.0.0.1:" + client.getLocalPort(),
              "listen.peer", "127.0.0.1:" + peer.getLocalPort()));
    }
  }

  private Map<String, String> withTls(Map<String, String> settings, String mode) {
    settings.put("tls.mode", mode);
    settings.put("tls.ca", temp.resolve("ca.crt").toString());
    settings.put("tls.cert", temp.resolve("node{id}.crt").toString());
    settings.put("tls.key", temp.resolve("node{id}.key").toString());
    return settings;
  }

  private static String flotilla(String arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "io.flotilla.deploy.cli.Flotilla"));
    command.addAll(List.of(arguments.split(" ")));
    Process process = new ProcessBuilder(command).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    String errors = new String(process.getErrorStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(errors).isZero();
    return output;
  }
}
