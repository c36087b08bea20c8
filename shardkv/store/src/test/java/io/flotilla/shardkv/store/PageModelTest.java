package io.flotilla.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.store.StoreWorld.Answer;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares pages with a sorted map. Each page must match the map at one moment between request and
 * response, under concurrent writes, deletes, drops and checkpoints.
 */
final class PageModelTest {
  private static final int STEPS = 12_000;
  private static final int KEYS = 400;
  private static final List<Namespace> NAMESPACES =
      List.of(new Namespace(0, 1), new Namespace(1, 3), new Namespace(2, 2));

  private final List<Asked> asked = new ArrayList<>();
  private final TreeMap<ByteString, Row> model = new TreeMap<>(KeyOrder.UNSIGNED);
  private Optional<Answer> checkpoint = Optional.empty();
  private long counter;
  private int answers;
  private int rows;
  private int later;
  private int omitted;

  /** A requested page and the states that it may reflect. */
  private final class Asked implements KvStore.PageReader {
    private final PageQuery query;
    private final List<TreeMap<ByteString, Row>> moments = new ArrayList<>();

    Asked(PageQuery query) {
      this.query = query;
      moments.add(new TreeMap<>(model));
    }

    @Override
    public void found(List<PageRow> page, boolean hasMore) {
      answers++;
      rows += page.size();
      later += moments.size() > 1 ? 1 : 0;
      asked.remove(this);
      assertThat(moments.stream().anyMatch(moment -> isPageOf(moment, page, hasMore))).isTrue();
    }

    @Override
    public void lost() {
      throw new AssertionError("the store is whole");
    }

    private boolean isPageOf(TreeMap<ByteString, Row> moment, List<PageRow> page, boolean hasMore) {
      List<ByteString> keys =
          moment.keySet().stream()
              .filter(query.range()::contains)
              .sorted(query.direction()::compare)
              .toList();
      boolean isAll = page.size() == keys.size();
      if (page.size() > keys.size() || (!isAll && (page.isEmpty() || !hasMore))) {
        return false;
      }
      for (int i = 0; i < page.size(); i++) {
        if (!isRow(page.get(i), keys.get(i), moment.get(keys.get(i)))) {
          return false;
        }
      }
      return true;
    }

    private boolean isRow(PageRow found, ByteString key, Row row) {
      omitted += found.omittedBytes() > 0 ? 1 : 0;
      boolean isValue =
          found.omittedBytes() == 0
              ? found.row().value().equals(row.value())
              : found.row().value().isEmpty() && found.omittedBytes() == row.value().size();
      return found.key().equals(key) && found.row().counter() == row.counter() && isValue;
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1, false",
    "2, false",
    "3, false",
    "4, false",
    "5, false",
    "6, false",
    "1, true",
    "2, true",
    "3, true",
    "4, true"
  })
  @Tag("slow")
  void everyPageReflectsOneMoment(long seed, boolean hasDirectory) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    StoreWorld world = new StoreWorld(seed);
    StoreSeams seams = world.seams(StoreScript.SIZES);
    SortedFileStore store = SortedFileStore.open(seams, "s");
    if (!hasDirectory) {
      seams.space().spareBytesFrom(() -> 0);
      ScannedStore.loseDirectory(world, store);
    }
    for (int step = 1; step <= STEPS; step++) {
      int dice = random.nextInt(1_000);
      if (dice < 600) {
        change(store, random);
      } else if (dice < 700) {
        ask(store, random);
      } else if (dice < 702) {
        drop(store, random.nextInt(NAMESPACES.size()));
      } else if (dice < 710) {
        deleteMany(store, random);
      } else if (dice < 715 && checkpoint.isEmpty()) {
        checkpoint = Optional.of(StoreWorld.begin(store, step, ""));
      } else {
        world.simulation.runFor(random.nextLong(400_000));
        checkpoint = checkpoint.filter(answer -> !answer.isDurable);
      }
    }
    world.settle();
    assertThat(asked).isEmpty();
    assertThat(answers).isGreaterThan(1_000);
    assertThat(rows).isGreaterThan(5 * answers);
    assertThat(later).as("answered after a change").isGreaterThan(300);
    assertThat(omitted).isGreaterThan(1_000);

    store.close();
  }

  private void ask(KvStore store, SplittableRandom random) {
    KeyRange range = random.nextBoolean() ? KeyRange.ofPrefix(ByteString.EMPTY) : range(random);
    long values = random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(3) * 10_000L;
    Direction direction = random.nextBoolean() ? Direction.FORWARD : Direction.BACKWARD;
    Asked page = new Asked(new PageQuery(range, direction, 1 + random.nextInt(40), 30_000, values));
    asked.add(page);
    assertThat(store.page(NAMESPACES, page.query, page)).isTrue();
  }

  private static KeyRange range(SplittableRandom random) {
    if (random.nextBoolean()) {
      ByteString key = key(random.nextInt(KEYS));
      return KeyRange.ofPrefix(key.substring(0, 1 + random.nextInt(key.size())));
    }
    return KeyRange.ofPrefix(ByteString.EMPTY)
        .after(key(random.nextInt(KEYS)))
        .below(key(random.nextInt(KEYS)));
  }

  private void change(KvStore store, SplittableRandom random) {
    int number = random.nextInt(KEYS);
    if (random.nextInt(3) == 0) {
      delete(store, number);
    } else {
      byte[] value = new byte[random.nextInt(10) == 0 ? 8_000 : random.nextInt(200)];
      random.nextBytes(value);
      Row row = Row.of(ByteString.copyFrom(value), ++counter);
      if (model.containsKey(key(number))) {
        store.overwrite(namespace(number), key(number), row);
      } else {
        store.put(namespace(number), RowKind.DATA, key(number), row);
      }
      model.put(key(number), row);
      changed();
    }
  }

  /** Deletes a range, so that all rows a page finds in files may be gone. */
  private void deleteMany(KvStore store, SplittableRandom random) {
    int from = random.nextInt(KEYS);
    for (int number = from; number < Math.min(KEYS, from + 150); number++) {
      delete(store, number);
    }
  }

  private void delete(KvStore store, int number) {
    store.remove(namespace(number), RowKind.DATA, key(number));
    model.remove(key(number));
    changed();
  }

  private void drop(KvStore store, int which) {
    store.dropNamespace(NAMESPACES.get(which));
    model.keySet().removeIf(key -> namespace(numberOf(key)).equals(NAMESPACES.get(which)));
    changed();
  }

  private void changed() {
    asked.forEach(page -> page.moments.add(new TreeMap<>(model)));
  }

  private static Namespace namespace(int number) {
    return NAMESPACES.get(number % NAMESPACES.size());
  }

  /** Its longer prefix is in only two of the namespaces, so that filters have something to say. */
  private static ByteString key(int number) {
    return ByteString.copyFrom(
        new byte[] {(byte) (number >> 4), '/', (byte) (number & 14), ':', (byte) (number & 1)});
  }

  private static int numberOf(ByteString key) {
    return (key.byteAt(0) & 0xff) << 4 | key.byteAt(2) | key.byteAt(4);
  }
}
