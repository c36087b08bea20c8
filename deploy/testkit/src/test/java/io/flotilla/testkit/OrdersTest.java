package io.flotilla.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.flotilla.client.PutOptions;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The examples of docs/use/spring-and-tests.md. */
@Tag("process")
class OrdersTest {
  @RegisterExtension static final FlotillaCluster CLUSTER = new FlotillaCluster();

  @Test
  void anOrderSurvivesAFailover() {
    CLUSTER.put("order/1", "paid").join();
    int node = CLUSTER.killLeader("order/1");
    assertEquals(Optional.of("paid"), CLUSTER.get("order/1").join());
    CLUSTER.restart(node);
  }

  @Test
  void aCartEndsAfterHalfAnHour() {
    FakeFlotilla store = new FakeFlotilla();
    store.put("cart/ada", "2 mugs", PutOptions.ttl(Duration.ofMinutes(30))).join();
    store.advance(Duration.ofMinutes(30));
    assertEquals(Optional.empty(), store.get("cart/ada").join());
  }
}
