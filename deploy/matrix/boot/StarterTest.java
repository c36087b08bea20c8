import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.testkit.FlotillaCluster;
import io.micrometer.core.instrument.MeterRegistry;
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
  static class Application {}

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
  }

  @Test
  void thePropertiesConnectByTls() {
    try (ConfigurableApplicationContext secure =
        SpringApplication.run(
            Application.class,
            "--flotilla.endpoints=" + System.getProperty("secure.endpoint"),
            "--flotilla.deadline=1m",
            "--flotilla.ca=" + ApplicationTest.CERTS.resolve("ca.crt"),
            "--flotilla.cert=" + ApplicationTest.CERTS.resolve("admin.crt"),
            "--flotilla.key=" + ApplicationTest.CERTS.resolve("admin.key"))) {
      BlockingStore<String, String> own = secure.getBean(KeyValueStore.class).blocking();
      own.put("boot", "connected");
      assertEquals(Optional.of("connected"), own.get("boot"));
    }
  }
}
