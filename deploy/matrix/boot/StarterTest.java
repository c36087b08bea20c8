import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Secrets;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.testkit.FlotillaCluster;
import io.flotilla.v1.UserChange;
import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(
    classes = StarterTest.Application.class,
    properties = {"flotilla.test-kit=cluster", "flotilla.deadline=1m"})
@DirtiesContext
class StarterTest {
  @SpringBootConfiguration
  @EnableAutoConfiguration
  @EnableCaching
  @Import(Prices.class)
  static class Application {
    @Bean
    InMemorySpanExporter spans() {
      return InMemorySpanExporter.create();
    }

    @Bean
    OpenTelemetry openTelemetry(InMemorySpanExporter spans) {
      SdkTracerProvider tracers =
          SdkTracerProvider.builder().addSpanProcessor(SimpleSpanProcessor.create(spans)).build();
      return OpenTelemetrySdk.builder().setTracerProvider(tracers).build();
    }
  }

  static class Prices {
    private int lookUps;

    @Cacheable("prices")
    public int of(String item) {
      return ++lookUps;
    }
  }

  @Autowired ApplicationContext context;
  @Autowired FlotillaCluster cluster;
  @Autowired BlockingStore<String, String> store;
  @Autowired Prices prices;
  @Autowired MeterRegistry meters;
  @Autowired InMemorySpanExporter spans;

  @Test
  void aCachedValueSurvivesAKilledLeaderAndIsMeasured() throws Exception {
    assertEquals(System.getProperty("boot"), SpringBootVersion.getVersion());
    assertEquals(1, prices.of("mug"));
    assertTrue(store.exists("cache/prices/mug"));
    // Boot 3 and 4 have different types for an indicator.
    Object indicator = context.getBean("flotillaHealthIndicator");
    Object health = indicator.getClass().getInterfaces()[0].getMethod("health").invoke(indicator);
    assertTrue(health.toString().startsWith("UP"), health.toString());

    cluster.killLeader("cache/prices/mug");
    assertEquals(1, prices.of("mug"));
    assertEquals(3, meters.get("flotilla.client.calls").tag("call", "get").timer().count());
    assertTrue(
        spans.getFinishedSpanItems().stream().anyMatch(span -> span.getName().equals("get")));
  }

  @Test
  void thePropertiesConnectByTls() {
    try (ConfigurableApplicationContext secure =
        start(
            "--flotilla.cert=" + ApplicationTest.CERTS.resolve("admin.crt"),
            "--flotilla.key=" + ApplicationTest.CERTS.resolve("admin.key"))) {
      BlockingStore<String, String> own = secure.getBean(KeyValueStore.class).blocking();
      own.put("boot", "connected");
      assertEquals(Optional.of("connected"), own.get("boot"));
    }
  }

  @Test
  void thePropertiesLogInByPasswordAndByToken() {
    // All rows share the server.
    String user = "boot" + ProcessHandle.current().pid();
    SecureRandom random = new SecureRandom();
    String token = Secrets.newToken(random);
    try (FlotillaClient admin = FlotillaClient.connect(ApplicationTest.secure())) {
      UserChange.Builder change = UserChange.newBuilder().setName(user);
      change
          .getAddBuilder()
          .setPassword(Secrets.hashPassword(ByteString.copyFromUtf8("sesame"), random));
      admin.admin().changeUser(change.build()).join();
      change.setToken(Secrets.describe(token, Instant.now(), Duration.ofHours(1)));
      admin.admin().changeUser(change.build()).join();
    }

    assertEquals(user, whoIs("--flotilla.user=" + user, "--flotilla.password=sesame"));
    assertEquals(user, whoIs("--flotilla.token=" + token));
  }

  private static String whoIs(String... login) {
    try (ConfigurableApplicationContext secure = start(login)) {
      return secure.getBean(FlotillaClient.class).admin().self().join().orElseThrow().getName();
    }
  }

  private static ConfigurableApplicationContext start(String... login) {
    List<String> arguments = new ArrayList<>(List.of(login));
    arguments.add("--flotilla.endpoints=" + System.getProperty("secure.endpoint"));
    arguments.add("--flotilla.deadline=1m");
    arguments.add("--spring.application.name=prices");
    arguments.add("--flotilla.ca=" + ApplicationTest.CERTS.resolve("ca.crt"));
    return SpringApplication.run(Application.class, arguments.toArray(String[]::new));
  }
}
