package io.flotilla.shardkv.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.LayerWalk;
import io.flotilla.shardkv.store.walk.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table in bytes is a sorted map of slots. */
final class RowTableTest {
  private static final int STEPS = 20_000;
  private static final int KEYS = 700;

  private final TableMemory memory = new TableMemory(1 << 20);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void behavesLikeAMapWhateverGrowsShrinksAndGoes(long seed) throws StoreDamage {
    SplittableRandom random = new SplittableRandom(seed);
    RowTable table = new RowTable(memory, seed % 2 == 0);
    TreeMap<ByteString, Slot> model = new TreeMap<>(KeyOrder.UNSIGNED);
    for (int step = 0; step < STEPS; step++) {
      ByteString key = key(random.nextInt(KEYS));
      assertThat(table.get(key)).isEqualTo(model.getOrDefault(key, Slot.UNKNOWN));
      assertThat(table.knows(key)).isEqualTo(model.containsKey(key));
      Slot slot = slot(random, step);
      long before = table.bytes();
      assertThat(table.put(key, slot)).isEqualTo(table.bytes() - before);
      model.put(key, slot);
      if (step % 5_000 == 4_999) {
        sameAs(model, table);
      }
    }
    RowTable other = new RowTable(memory, false);
    other.put(key(KEYS), Slot.REMOVED);
    other.put(key(1), Slot.REMOVED);
    other.absorb(table);
    model.put(key(KEYS), Slot.REMOVED);
    model.putIfAbsent(key(1), Slot.REMOVED);
    sameAs(model, other);
    table.free();
    RowTable next = new RowTable(memory, false);
    next.absorb(other);
    sameAs(model, next);
    other.free();
    sameAs(model, next);
  }

  @Test
  void returnedRowIsUnaffectedByLaterWrites() {
    RowTable table = new RowTable(memory, false);
    ByteString key = key(1);
    Slot first = Slot.of(Row.of(ByteString.copyFromUtf8("first"), 1));
    table.put(key, first);
    Slot read = table.get(key);
    table.put(key, Slot.of(Row.of(ByteString.copyFromUtf8("other"), 2)));
    assertThat(read).isEqualTo(first);
  }

  @Test
  void rowsWrittenOverAndOverTakeNoMoreMemory() {
    RowTable table = new RowTable(memory, false);
    for (int i = 0; i < KEYS; i++) {
      table.put(key(i), Slot.of(Row.of(ByteString.copyFrom(new byte[128]), i)));
    }
    long once = table.bytes();
    for (int i = 0; i < 100 * KEYS; i++) {
      table.put(key(i % KEYS), Slot.of(Row.of(ByteString.copyFrom(new byte[i % 129]), i)));
    }
    assertThat(table.bytes()).isEqualTo(once);
  }

  private static ByteString key(int i) {
    // Keys of all lengths, the empty one among them.
    return ByteString.copyFromUtf8("k".repeat(i % 50) + (i == 0 ? "" : i));
  }

  private static Slot slot(SplittableRandom random, long counter) {
    return switch (random.nextInt(10)) {
      case 0 -> Slot.REMOVED;
      case 1 -> Slot.of(Row.tombstone(counter));
      case 2 -> Slot.of(Row.of(value(random, 5_000), counter));
      default -> Slot.of(Row.of(value(random, 200), counter));
    };
  }

  private static ByteString value(SplittableRandom random, int bytesMax) {
    byte[] bytes = new byte[random.nextInt(bytesMax)];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static void sameAs(TreeMap<ByteString, Slot> model, RowTable table) throws StoreDamage {
    assertThat(entries(table.sorted())).isEqualTo(List.copyOf(model.entrySet()));
    ByteString middle = key(KEYS / 2);
    assertThat(entries(table.walk(middle, Direction.FORWARD)))
        .isEqualTo(
            model.tailMap(middle, true).entrySet().stream()
                .filter(entry -> entry.getValue().row().isPresent())
                .toList());
    assertThat(entries(table.walkOnce(middle)))
        .isEqualTo(entries(table.walk(middle, Direction.FORWARD)));
    assertThat(table.rows())
        .isEqualTo(model.values().stream().filter(slot -> slot.row().isPresent()).count());
    assertThat(table.liveBytes())
        .isEqualTo(
            model.entrySet().stream()
                .mapToLong(
                    entry ->
                        entry.getKey().size()
                            + entry.getValue().row().map(row -> row.value().size()).orElse(0))
                .sum());
  }

  private static List<Map.Entry<ByteString, Slot>> entries(LayerWalk walk) throws StoreDamage {
    List<Map.Entry<ByteString, Slot>> entries = new ArrayList<>();
    for (walk.advance(); !walk.atEnd(); walk.advance()) {
      entries.add(Map.entry(walk.key(), walk.slot()));
    }
    return entries;
  }
}
