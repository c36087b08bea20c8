package io.flotilla.shardkv.service.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.service.call.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Whose turn it is, and who leaves a full room. */
final class FairQueueTest {
  private static final int LARGE = 1 << 20;

  private record Item(Sender sender, int cost, int number) {}

  private final FairQueue<Item> queue = new FairQueue<>();
  private int items;

  @Test
  void aUserWithManyConnectionsGetsNoMoreThanOneWithASingleOne() {
    IntStream.range(0, 10_000).forEach(connection -> add(new Sender(1, connection), 100, 1));
    add(new Sender(2, 0), 100, 1_000);

    assertThat(serve(1_000)).filteredOn(item -> item.sender.user() == 2).hasSizeBetween(499, 501);
  }

  @Test
  void connectionsGetEqualCostsAndKeepTheirOrder() {
    add(new Sender(1, "large"), 1_000, 2_000);
    add(new Sender(1, "small"), 10, 2_000);

    List<Item> served = serve(1_010);

    assertThat(served).filteredOn(item -> item.cost == 1_000).hasSizeBetween(9, 11);
    assertThat(served).filteredOn(item -> item.cost == 10).extracting(Item::number).isSorted();
  }

  @Test
  void smallWorkPassesTheLargeWorkOfManyConnections() {
    IntStream.range(0, 64).forEach(connection -> add(new Sender(0, connection), LARGE, 10));
    serve(64);

    for (int i = 0; i < 200; i++) {
      add(new Sender(0, "modest"), 200, 1);
      assertThat(serve(2)).extracting(Item::cost).containsExactly(200, LARGE);
    }
  }

  @Test
  void aConnectionSavesNothingUpWhileItIsIdle() {
    add(new Sender(0, "late"), 100, 1);
    add(new Sender(0, "busy"), 100, 2_000);
    serve(1_000);
    add(new Sender(0, "late"), 100, 1_000);

    assertThat(serve(100))
        .filteredOn(item -> item.sender.connection().equals("late"))
        .hasSizeBetween(49, 52);
  }

  @Test
  void newConnectionsStarveNobodyAndAreForgotten() {
    Sender old = new Sender(0, "old");
    add(old, LARGE, 100);
    List<Item> served = new ArrayList<>();
    for (int connection = 0; connection < 10_000; connection++) {
      add(new Sender(0, connection), LARGE, 1);
      served.addAll(serve(1));
    }

    assertThat(served).filteredOn(item -> item.sender.equals(old)).hasSizeGreaterThan(4);
    assertThat(IntStream.range(0, 10_000).filter(each -> queue.lastCost(new Sender(0, each)) > 0))
        .hasSize(1_024);
  }

  @Test
  void theLargestConnectionOfTheLargestUserIsDisplaced() {
    add(new Sender(1, "a"), 1, 5);
    add(new Sender(1, "b"), 1, 4);
    add(new Sender(2, "c"), 1, 7);

    assertThat(displacedBy(new Sender(3, "d"))).contains("a");
    assertThat(displacedBy(new Sender(2, "c"))).contains("a");
    assertThat(displacedBy(new Sender(1, "e"))).contains("a");
    assertThat(displacedBy(new Sender(1, "b"))).isEmpty();
    assertThat(displacedBy(new Sender(1, "a"))).isEmpty();
  }

  private Optional<Object> displacedBy(Sender sender) {
    return queue.displacedBy(sender, 1).map(item -> item.sender.connection());
  }

  private void add(Sender sender, int cost, int count) {
    for (int i = 0; i < count; i++) {
      queue.add(sender, new Item(sender, cost, items++), 1);
    }
  }

  private List<Item> serve(int count) {
    List<Item> served = new ArrayList<>();
    while (served.size() < count) {
      Item item = queue.first().orElseThrow();
      queue.remove(item.sender, item, 1);
      queue.charge(item.sender, item.cost);
      served.add(item);
    }
    return served;
  }
}
