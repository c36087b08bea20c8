package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The first keys of a range, with and without their preparation. */
final class RangeHeadsTest {
  private static final Namespace SHARD = new Namespace(0, 1);
  private static final KeyRange ALL = KeyRange.ofPrefix(ByteString.EMPTY);

  private final StoreWorld world = new StoreWorld(1);
  private final SortedFileStore store;
  private long counter;

  RangeHeadsTest() throws Exception {
    store = SortedFileStore.open(world.seams(StoreSizes.DEFAULT), "s");
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void removedKeysArePassedInSlicesAndOnlyOnce() throws Exception {
    int removed = 3 * OnDiskPage.KEYS_MAX;
    for (int number = 0; number < removed + 2; number++) {
      put(number);
    }
    world.checkpoint(store, 1, "");
    for (int number = 0; number < removed; number++) {
      store.remove(SHARD, RowKind.DATA, key(number));
    }

    assertThat(fetch(ALL, 1)).as("turns, of which a slice takes two").isBetween(6, 40);
    assertThat(fetch(ALL, 1)).isZero();
    assertThat(store.heads(SHARD, ALL, 1)).extracting(KeyHead::key).containsExactly(key(removed));
  }

  @Test
  void wideRangesAreSearchedOneByOneAndLetANarrowOnePass() throws Exception {
    int keys = 10_000;
    IntStream.range(0, keys).forEach(this::put);
    world.checkpoint(store, 1, "");
    List<Integer> ended = new ArrayList<>();
    int[] turns = {0};
    for (int first = 0; first < 8; first++) {
      store.fetchHeads(SHARD, ALL.atOrAfter(key(31 + first)), keys, () -> ended.add(turns[0]));
    }
    for (; ended.size() < 2; turns[0]++) {
      world.simulation.step();
    }

    fetch(ALL.atOrAfter(key(100)), 5);

    assertThat(ended).hasSizeLessThan(4);
    assertThat(ended.get(1) - ended.get(0)).as("turns between two ends").isGreaterThan(4);
  }

  @Test
  void keysBeyondTheBudgetAreFoundAgain() throws Exception {
    SortedFileStore small = SortedFileStore.open(world.seams(StoreSizes.of(1 << 20)), "t");
    for (int number = 0; number < 6_000; number++) {
      small.put(SHARD, RowKind.DATA, key(number), Row.of(bytes("value"), ++counter));
    }
    world.checkpoint(small, 1, "");
    for (int number = 0; number < 6_000; number += 7) {
      small.remove(SHARD, RowKind.DATA, key(number));
      small.put(SHARD, RowKind.DATA, key(number + 1), Row.of(bytes("newer"), ++counter));
    }
    AtomicBoolean isDone = new AtomicBoolean();
    small.fetchHeads(SHARD, ALL, 5_000, () -> isDone.set(true));
    while (!isDone.get()) {
      world.simulation.step();
    }

    assertThat(small.heads(SHARD, ALL, 5_000))
        .isEqualTo(small.scan(SHARD, RowKind.DATA, ALL.from()).heads(ALL, 5_000));
    small.close();
  }

  @Test
  void nothingThatHappensAfterThePreparationChangesTheResult() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 1; round <= 400; round++) {
      KeyRange fetched = range(random);
      fetch(fetched, 1 + random.nextInt(8));
      for (int change = random.nextInt(8); change > 0; change--) {
        put(random.nextInt(30));
        store.remove(SHARD, RowKind.DATA, key(random.nextInt(30)));
      }
      if (random.nextInt(50) == 0) {
        store.dropNamespace(SHARD);
      }
      if (random.nextInt(5) == 0) {
        StoreWorld.Answer checkpoint = StoreWorld.begin(store, round, "");
        while (!checkpoint.isDurable) {
          world.simulation.step();
        }
      }

      KeyRange asked = random.nextBoolean() ? fetched : range(random);
      int max = 1 + random.nextInt(12);
      assertThat(store.heads(SHARD, asked, max))
          .isEqualTo(store.scan(SHARD, RowKind.DATA, asked.from()).heads(asked, max));
    }
  }

  /** Returns the number of turns that it takes. */
  private int fetch(KeyRange range, int max) {
    AtomicBoolean isDone = new AtomicBoolean();
    store.fetchHeads(SHARD, range, max, () -> isDone.set(true));
    int turns = 0;
    for (; !isDone.get(); turns++) {
      world.simulation.step();
    }
    return turns;
  }

  private static KeyRange range(SplittableRandom random) {
    return new KeyRange(
        random.nextBoolean() ? ByteString.EMPTY : key(5),
        random.nextBoolean() ? ByteString.EMPTY : key(random.nextInt(5, 30)),
        random.nextBoolean());
  }

  private void put(int number) {
    store.put(SHARD, RowKind.DATA, key(number), Row.of(bytes("value"), ++counter));
  }

  /** A third of the first keys are those of locks. */
  private static ByteString key(int number) {
    String name = "k" + (100_000 + number);
    return number < 30 && number % 3 == 0
        ? LockKeys.prefixOf(name).concat(bytes("7"))
        : bytes(name);
  }
}
