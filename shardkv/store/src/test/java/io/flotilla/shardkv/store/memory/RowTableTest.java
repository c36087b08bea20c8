package io.flotilla.shardkv.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.EntryView;
import io.flotilla.shardkv.store.walk.EntryWalk;
import io.flotilla.shardkv.store.walk.LayerWalk;
import io.flotilla.shardkv.store.walk.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tables of an overlay are sorted maps of slots. */
final class RowTableTest {
  private static final int STEPS = 20_000;
  private static final int KEYS = 700;
  private static final Namespace SHARD = new Namespace(1, 1);
  private static final RowKind KIND = RowKind.SESSION;

  private final TableMemory memory = new TableMemory(1 << 20);
  private final Overlay overlay = new Overlay(memory);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  @Tag("slow")
  void behavesLikeAMapWhateverGrowsShrinksAndGoes(long seed) throws StoreDamage {
    SplittableRandom random = new SplittableRandom(seed);
    TreeMap<ByteString, Slot> model = new TreeMap<>(KeyOrder.UNSIGNED);
    for (int step = 0; step < STEPS; step++) {
      ByteString key = key(random.nextInt(KEYS));
      Slot expected = model.getOrDefault(key, Slot.UNKNOWN);
      assertThat(overlay.get(SHARD, KIND, key)).isEqualTo(expected);
      assertThat(overlay.unknown(List.of(new RowKey(SHARD, KIND, key))).isEmpty())
          .isEqualTo(expected.isKnown());
      if (expected.isKnown()) {
        assertThat(overlay.head(overlay.find(SHARD, KIND, key)))
            .isEqualTo(RowHead.of(expected.row()));
      }
      Slot slot = slot(random, step);
      overlay.put(SHARD, KIND, key, slot);
      model.put(key, slot);
      if (seed % 2 == 0 && step % 100 == 0) {
        overlay.order(SHARD, KIND, 7);
      }
      if (step % 5_000 == 4_999) {
        sameAs(model, overlay);
      }
    }
    Overlay other = new Overlay(memory);
    other.put(SHARD, KIND, key(KEYS), Slot.REMOVED);
    other.put(SHARD, KIND, key(1), Slot.REMOVED);
    other.absorb(overlay);
    model.put(key(KEYS), Slot.REMOVED);
    model.putIfAbsent(key(1), Slot.REMOVED);
    sameAs(model, other);

    overlay.free();
    Overlay next = new Overlay(memory);
    next.absorb(other);
    sameAs(model, next);
    other.free();
    sameAs(model, next);
  }

  @Test
  void oneKeyHasItsOwnRowInEachShardEpochAndKind() {
    List<RowKey> rows =
        List.of(
            new RowKey(SHARD, KIND, key(1)),
            new RowKey(new Namespace(2, 1), KIND, key(1)),
            new RowKey(new Namespace(1, 2), KIND, key(1)),
            new RowKey(SHARD, RowKind.DATA, key(1)));
    for (int i = 0; i < rows.size(); i++) {
      assertThat(overlay.unknown(rows)).isEqualTo(rows.subList(i, rows.size()));
      overlay.put(rows.get(i).namespace(), rows.get(i).kind(), key(1), versioned(i));
    }

    overlay.drop(SHARD);

    assertThat(rows.stream().map(row -> overlay.get(row.namespace(), row.kind(), row.key())))
        .containsExactly(Slot.REMOVED, versioned(1), versioned(2), Slot.REMOVED);
    overlay.put(SHARD, KIND, key(1), versioned(9));
    assertThat(overlay.get(SHARD, KIND, key(1))).isEqualTo(versioned(9));
    assertThat(overlay.rows()).isEqualTo(3);
  }

  @Test
  void everyKeyIsFoundAfterTheIndexHasSplit() {
    assertAllFound(IntStream.range(0, 50_000).mapToObj(RowTableTest::key).toList());
  }

  /** "Aa" and "BB" have the same hash, and so have all keys of as many such pairs. */
  @Test
  @Tag("slow")
  void moreKeysWithOneHashThanFitAPageAreFound() {
    List<ByteString> keys = new ArrayList<>();
    for (int i = 0; i < 5_500; i++) {
      String bits = Integer.toBinaryString(1 << 13 | i);
      keys.add(ByteString.copyFromUtf8(bits.replace("0", "Aa").replace("1", "BB") + "end"));
    }
    assertThat(keys.stream().map(key -> KeyIndex.hash(SHARD, KIND, key)).distinct()).hasSize(1);

    assertAllFound(keys);
    assertThat(overlay.bytes()).isLessThan(2 << 20);
  }

  private void assertAllFound(List<ByteString> keys) {
    for (int i = 0; i < keys.size(); i++) {
      overlay.put(SHARD, KIND, keys.get(i), versioned(i));
    }
    assertThat(IntStream.range(0, keys.size()))
        .allMatch(i -> overlay.get(SHARD, KIND, keys.get(i)).equals(versioned(i)));
  }

  @Test
  void returnedRowIsUnaffectedByLaterWrites() {
    Slot first = Slot.of(Row.of(ByteString.copyFromUtf8("first"), 1));
    overlay.put(SHARD, KIND, key(1), first);
    Slot read = overlay.get(SHARD, KIND, key(1));
    overlay.put(SHARD, KIND, key(1), Slot.of(Row.of(ByteString.copyFromUtf8("other"), 2)));

    assertThat(read).isEqualTo(first);
  }

  @Test
  void rowsWrittenOverAndOverTakeNoMoreMemory() {
    for (int i = 0; i < KEYS; i++) {
      overlay.put(SHARD, KIND, key(i), Slot.of(Row.of(ByteString.copyFrom(new byte[128]), i)));
    }
    long once = overlay.bytes();
    for (int i = 0; i < 100 * KEYS; i++) {
      Row row = Row.of(ByteString.copyFrom(new byte[i % 129]), i);
      overlay.put(SHARD, KIND, key(i % KEYS), Slot.of(row));
    }

    assertThat(overlay.bytes()).isEqualTo(once);
  }

  private static Slot versioned(long counter) {
    return Slot.of(Row.of(ByteString.EMPTY, counter));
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
      case 3 -> Slot.of(Row.of(value(random, 200), counter, Lifetime.until(1 + counter)));
      default -> Slot.of(Row.of(value(random, 200), counter));
    };
  }

  private static ByteString value(SplittableRandom random, int bytesMax) {
    byte[] bytes = new byte[random.nextInt(bytesMax)];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static void sameAs(TreeMap<ByteString, Slot> model, Overlay table) throws StoreDamage {
    assertThat(entries(table.sorted(SHARD, KIND))).isEqualTo(List.copyOf(model.entrySet()));
    ByteString middle = key(KEYS / 2);
    assertThat(entries(table.walk(SHARD, KIND, middle, Direction.FORWARD)))
        .isEqualTo(
            model.tailMap(middle, true).entrySet().stream()
                .filter(entry -> entry.getValue().row().isPresent())
                .toList());
    assertThat(entries(table.walk(SHARD, KIND, middle, Direction.BACKWARD)))
        .isEqualTo(
            model.headMap(middle, false).descendingMap().entrySet().stream()
                .filter(entry -> entry.getValue().row().isPresent())
                .toList());
    assertThat(table.rows())
        .isEqualTo(model.values().stream().filter(slot -> slot.row().isPresent()).count());
    assertThat(table.liveBytes())
        .isEqualTo(
            model.entrySet().stream()
                .mapToLong(entry ->
                    entry.getKey().size()
                        + entry.getValue().row().map(RowTableTest::storedBytes).orElse(0))
                .sum());
  }

  private static int storedBytes(Row row) {
    return row.value().size() + (row.lifetime().isLimited() ? Lifetime.HEADER_BYTES : 0);
  }

  private static List<Map.Entry<ByteString, Slot>> entries(EntryWalk walk) throws StoreDamage {
    List<Map.Entry<ByteString, Slot>> entries = new ArrayList<>();
    EntryView view = new EntryView();
    while (walk.next(view)) {
      byte[] key = new byte[view.keyBytes()];
      view.copyKey(key, 0);
      Slot slot = walk.row().map(row -> Slot.of(row.row())).orElse(Slot.REMOVED);
      entries.add(Map.entry(ByteString.copyFrom(key), slot));
    }
    return entries;
  }

  private static List<Map.Entry<ByteString, Slot>> entries(LayerWalk walk) throws StoreDamage {
    List<Map.Entry<ByteString, Slot>> entries = new ArrayList<>();
    for (walk.advance(); !walk.atEnd(); walk.advance()) {
      entries.add(Map.entry(walk.key(), walk.slot()));
    }
    return entries;
  }
}
