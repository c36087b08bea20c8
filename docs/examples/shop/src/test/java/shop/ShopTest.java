package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.flotilla.client.Range;
import io.flotilla.testkit.FakeFlotilla;
import io.flotilla.testkit.FlotillaCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

class ShopTest {
  private static final int DELIVERY = 1_000_000;

  private final AtomicBoolean isOpen = new AtomicBoolean(true);
  private final Semaphore packed = new Semaphore(0);

  @Test
  void aCartMustBeFreshAndWithinTheLimit() {
    FakeFlotilla fake = new FakeFlotilla();
    try (Shop shop = new Shop(fake, "mugs")) {
      shop.restock(100);
      shop.fillCart("ada", 20);
      shop.fillCart("bob", 1);
      assertFalse(shop.checkout("ada"));
      shop.setLimit(20);
      assertTrue(shop.checkout("ada"));
      fake.advance(Duration.ofHours(1));
      assertFalse(shop.checkout("bob"));
    }
  }

  @Test
  @ExtendWith(FlotillaCluster.class)
  void theBooksBalanceThroughAMovedShardAndAKilledLeader(FlotillaCluster cluster) throws Exception {
    cluster.blocking().put("teapots/stock", "7");
    try (Shop shop = new Shop(cluster, "mugs");
        var warehouse = shop.onOrder(mugs -> packed.release(mugs.intValue()))) {
      shop.restock(DELIVERY);
      List<CompletableFuture<Integer>> customers =
          Stream.of("ada", "bob", "carol").map(name -> buyUntilClosing(shop, name)).toList();

      awaitPacked(10);
      cluster.moveShard("mugs/stock");
      int early = 10 + awaitMorePacked();
      cluster.killLeader("mugs/stock");
      shop.restock(DELIVERY);
      early += awaitMorePacked();
      assertEquals(2 * DELIVERY, shop.mugsOnTheBooks());
      isOpen.set(false);

      int sold = customers.stream().mapToInt(CompletableFuture::join).sum();
      awaitPacked(sold - early);
      assertEquals(0, packed.availablePermits());
      assertEquals("" + (2 * DELIVERY - sold), cluster.blocking().get("mugs/stock").orElseThrow());
      shop.erase();
      assertEquals(1, cluster.blocking().count(Range.all()));
    }
  }

  /** The result is the number of mugs that the customer has bought. */
  private CompletableFuture<Integer> buyUntilClosing(Shop shop, String customer) {
    return CompletableFuture.supplyAsync(
        () -> {
          int bought = 0;
          for (; isOpen.get(); bought++) {
            shop.fillCart(customer, 1);
            assertTrue(shop.checkout(customer));
          }
          return bought;
        },
        task -> new Thread(task).start());
  }

  private int awaitMorePacked() throws InterruptedException {
    return packed.drainPermits() + awaitPacked(10);
  }

  private int awaitPacked(int mugs) throws InterruptedException {
    assertTrue(packed.tryAcquire(mugs, 5, TimeUnit.MINUTES));
    return mugs;
  }
}
