package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static io.flotilla.shardkv.store.row.RowKind.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A sample is exact if its blocks suffice, and otherwise close at a fixed cost. */
final class SampleTest {
  private static final Namespace SHARD = new Namespace(1, 1);

  private final StoreWorld world = new StoreWorld(1);

  @Test
  @Tag("slow")
  void enoughBlocksGiveEachLiveRowOnce() throws Exception {

    SortedFileStore store = StoreScript.open(world, "s");
    SplittableRandom random = new SplittableRandom(7);
    Map<String, Double> model = new TreeMap<>();
    for (int round = 1; round <= 6; round++) {
      for (int i = 0; i < 6_000 / round / round; i++) {
        String key = "k" + random.nextInt(4_000);
        int length = random.nextInt(100) == 0 ? 5_000 : random.nextInt(100);
        store.put(new Namespace(i % 2 * 2, 1), DATA, bytes(key), Row.of(bytes("beside"), 1));
        store.put(SHARD, RowKind.CHANGE, bytes(key), Row.of(bytes("no data"), 1));
        store.put(SHARD, DATA, bytes(key), Row.of(world.noise(length), 1));
        model.put(key, (double) length);
        String gone = "k" + random.nextInt(20_000);
        store.put(SHARD, DATA, bytes(gone), Row.tombstone(1));
        if (i % 2 == 0) {
          store.remove(SHARD, DATA, bytes(gone));
        }
        model.remove(gone);
      }
      for (String prefix : List.of("", "k1", "k39", "z")) {
        Map<String, Double> wanted = new TreeMap<>(model);
        wanted.keySet().removeIf(key -> !key.startsWith(prefix));
        assertThat(sample(store, prefix, 10_000, 0.5).bytes).isEqualTo(wanted);
      }
      world.checkpoint(store, round, "");
    }
  }

  @Test
  void fewBlocksEstimateLargeFamiliesAndFindAFewLargeValuesBetweenThem() throws Exception {
    SortedFileStore store =
        SortedFileStore.open(world.seams(new StoreSizes(1 << 30, 2 << 20, 0)), "s");
    fill(store, "a", 60_000, 20);
    fill(store, "b", 3, 100_000);
    fill(store, "c", 20_000, 200);
    world.checkpoint(store, 1, "");
    fill(store, "a", 6_000, 20);
    world.checkpoint(store, 2, "");

    for (double chance = 0; chance < 1; chance += 0.25) {
      Sample sample = sample(store, "", 128, chance);

      assertThat(sample.of("a")).isCloseTo(60_000 * 20.0, withinPercentage(10));
      assertThat(sample.of("b")).isEqualTo(3 * 100_000.0);
      assertThat(sample.of("c")).isCloseTo(20_000 * 200.0, withinPercentage(10));
      assertThat(sample.bytes).hasSizeLessThan(12_000);
    }
  }

  @Test
  void aCheckpointThatEndsMeanwhileSpoilsTheSample() throws Exception {
    SortedFileStore store = StoreScript.open(world, "s");
    fill(store, "a", 5_000, 1);
    Sample sample = new Sample();

    sample.meanwhile = () -> world.checkpoint(store, 1, "");
    store.sample(query("", 100, 0), sample);
    world.settle();

    assertThat(sample.isWhole).contains(false);
  }

  private void fill(KvStore store, String family, int count, int valueBytes) {
    for (int i = 0; i < count; i++) {
      store.put(SHARD, DATA, bytes(family + ":" + i), Row.of(world.noise(valueBytes), 1));
    }
  }

  private Sample sample(KvStore store, String prefix, int blocks, double chance) {
    Sample sample = new Sample();
    store.sample(query(prefix, blocks, chance), sample);
    world.settle();
    assertThat(sample.isWhole).contains(true);
    return sample;
  }

  private static KvStore.SampleQuery query(String prefix, int blocks, double chance) {
    KeyRange range = KeyRange.ofPrefix(ByteString.copyFromUtf8(prefix));
    return new KvStore.SampleQuery(SHARD, range, blocks, chance);
  }

  private static final class Sample implements KvStore.SampleReader {
    /** The weighted bytes of the values. */
    final Map<String, Double> bytes = new TreeMap<>();

    Optional<Boolean> isWhole = Optional.empty();
    Runnable meanwhile = () -> {};

    @Override
    public void found(List<KeyHead> rows, double weight) {
      rows.forEach(row ->
          bytes.merge(row.key().toStringUtf8(), weight * row.head().valueBytes(), Double::sum));
      meanwhile.run();
    }

    @Override
    public void ended(boolean whole) {
      isWhole = Optional.of(whole);
    }

    @Override
    public boolean isGone() {
      return false;
    }

    double of(String prefix) {
      return bytes.entrySet().stream()
          .filter(each -> each.getKey().startsWith(prefix))
          .mapToDouble(Map.Entry::getValue)
          .sum();
    }
  }
}
