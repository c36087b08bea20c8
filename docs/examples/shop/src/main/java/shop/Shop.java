package shop;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.BlockingView;
import io.flotilla.client.blocking.BlockingWatch;
import io.flotilla.client.blocking.CachedKeys;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.coordination.HeldLock;
import io.flotilla.client.watch.WatchSpec;
import java.time.Duration;
import java.util.function.Consumer;

/** The tutorial's shop for mugs. Each shop keeps all its keys below its name. */
public final class Shop implements AutoCloseable {
  private static final PutOptions CART_LIFETIME = PutOptions.ttl(Duration.ofMinutes(30));

  private final BlockingStore<String, Long> shop;
  private final BlockingStore<String, Long> carts;
  private final BlockingStore<Long, Long> orders;
  private final CachedKeys<String, Long> settings;

  public Shop(KeyValueStore client, String name) {
    shop = client.blocking().typed(name + "/", Codec.TEXT, Codec.LONG);
    carts = shop.typed("cart/", Codec.TEXT, Codec.LONG);
    orders = shop.typed("order/", Codec.LONG, Codec.LONG);
    settings = shop.cache("settings/");
  }

  /** The largest order that the shop accepts. A cache answers, so this makes no call. */
  public long limit() {
    return settings.get("settings/limit").orElse(10L);
  }

  public void setLimit(long mugs) {
    shop.put("settings/limit", mugs);
  }

  public void fillCart(String customer, long mugs) {
    carts.put(customer, mugs, CART_LIFETIME);
  }

  /** Turns the cart into an order, unless it is missing or too large. */
  public boolean checkout(String customer) {
    long number = shop.increment("last-order", 1);
    return shop.atomically(
        tx -> {
          long wanted = tx.on(carts).get(customer).orElse(0L);
          long available = tx.get("stock").orElse(0L);
          if (wanted < 1 || wanted > Math.min(available, limit())) {
            return false;
          }
          tx.put("stock", available - wanted);
          tx.on(orders).put(number, wanted);
          tx.on(carts).delete(customer);
          return true;
        });
  }

  /** Books a delivery. One process at a time unloads, and one that lost its turn books nothing. */
  public void restock(long mugs) {
    try (HeldLock ramp = shop.lock("ramp")) {
      shop.runAtomically(
          tx -> {
            tx.fence(ramp);
            tx.put("stock", tx.get("stock").orElse(0L) + mugs);
          });
    }
  }

  /** Tells the warehouse the size of each new order, until the result is closed. */
  public BlockingWatch<Long, Long> onOrder(Consumer<Long> warehouse) {
    return orders
        .watch(WatchSpec.prefix(""))
        .listen(order -> order.value().ifPresent(warehouse), Throwable::printStackTrace);
  }

  /** The mugs in stock and in orders. A view reads both at one moment, while customers buy. */
  public long mugsOnTheBooks() {
    try (BlockingView<String, Long> books = shop.view()) {
      long ordered = books.on(orders).scan(Range.all()).mapToLong(Row::value).sum();
      return ordered + books.get("stock").orElse(0L);
    }
  }

  /** Deletes every key of this shop. The servers do that, so no key is transferred. */
  public void erase() {
    shop.deleteEverything();
  }

  @Override
  public void close() {
    settings.close();
  }
}
