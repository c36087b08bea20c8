package io.flotilla.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.shardkv.store.StoreWorld.Answer;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.sim.IoKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A store against a sorted map: random changes while checkpoints queue up, fail for want of space
 * or by an error, and processes die.
 */
@Tag("slow")
final class StoreModelTest {
  private static final int STEPS = 6_000;
  private static final int KEYS = 60;

  private final List<Namespace> namespaces =
      List.of(new Namespace(0, 1), new Namespace(0, 2), new Namespace(9, 0));
  private final TreeMap<Long, TreeMap<RowKey, Row>> begun = new TreeMap<>();
  private final List<SnapshotSource> pins = new ArrayList<>();
  private TreeMap<RowKey, Row> model = new TreeMap<>();
  private final TreeMap<Long, Answer> running = new TreeMap<>();
  private long index;
  private long durable;
  private int failures;
  private int reopens;
  private int successes;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void answersLikeASortedMap(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    StoreWorld world = new StoreWorld(seed);
    begun.put(0L, new TreeMap<>());
    SortedFileStore store = StoreScript.open(world, "s");
    for (int step = 0; step < STEPS; step++) {
      int dice = random.nextInt(1000);
      if (dice < 450) {
        change(store, random);
      } else if (dice < 900) {
        read(store, random);
      } else if (dice < 940) {
        scan(store, random);
      } else if (dice < 945) {
        drop(store, random);
      } else if (dice < 975) {
        begin(world, store, random);
      } else if (dice < 985) {
        pinOrUnpin(store, random);
      } else if (dice < 990) {
        store = reopen(world, store, random);
      } else {
        world.simulation.runFor(random.nextLong(3_000_000));
      }
      settled(world);
    }
    assertThat(successes).isGreaterThan(10);
    assertThat(failures).isGreaterThan(5);
    assertThat(reopens).isGreaterThan(10);
    assertThat(StoreWorld.rows(store).equals(model)).isTrue();
    assertThat(store.stats().rows()).isGreaterThanOrEqualTo(model.size());
  }

  private void change(KvStore store, SplittableRandom random) {
    RowKey key = key(random);
    if (random.nextInt(3) == 0) {
      store.remove(key.namespace(), key.kind(), key.key());
      model.remove(key);
      return;
    }
    byte[] value = new byte[random.nextInt(20) == 0 ? 8_000 : random.nextInt(2_000)];
    random.nextBytes(value);
    Row row =
        random.nextInt(6) == 0
            ? Row.tombstone(random.nextLong())
            : Row.of(ByteString.copyFrom(value), random.nextLong());
    if (key.kind() == RowKind.SESSION && !model.containsKey(key) && value.length % 2 == 0) {
      store.putBrief(key.namespace(), key.key(), row);
    } else {
      store.put(key.namespace(), key.kind(), key.key(), row);
    }
    model.put(key, row);
  }

  private void read(KvStore store, SplittableRandom random) throws StoreDamage {
    RowKey key = key(random);
    Optional<Row> found = store.get(key.namespace(), key.kind(), key.key());
    assertThat(found.equals(Optional.ofNullable(model.get(key)))).isTrue();
    if (key.kind() == RowKind.DATA) {
      assertThat(store.head(key.namespace(), key.key())).isEqualTo(RowHead.of(found));
    }
  }

  private void scan(KvStore store, SplittableRandom random) throws StoreDamage {
    RowKey from = key(random);
    RowCursor cursor = store.scan(from.namespace(), from.kind(), from.key());
    for (var expected : model.tailMap(from, true).entrySet()) {
      RowKey key = expected.getKey();
      if (!key.namespace().equals(from.namespace()) || key.kind() != from.kind()) {
        break;
      }
      assertThat(cursor.next()).isTrue();
      assertThat(cursor.key()).isEqualTo(key.key());
      assertThat(cursor.row().equals(expected.getValue())).isTrue();
    }
    assertThat(cursor.next()).isFalse();
    assertThat(cursor.next()).isFalse();
  }

  private void drop(KvStore store, SplittableRandom random) {
    Namespace namespace = namespaces.get(random.nextInt(namespaces.size()));
    store.dropNamespace(namespace);
    model.keySet().removeIf(key -> key.namespace().equals(namespace));
    assertThat(store.namespaces()).doesNotContain(namespace);
  }

  private void begin(StoreWorld world, KvStore store, SplittableRandom random) {
    if (running.size() == 3) {
      return;
    }
    switch (random.nextInt(8)) {
      case 0 -> world.disk().capacity(world.disk().used() + random.nextInt(200_000));
      case 1 -> world.disk().fail(IoKind.SYNC, 1 + random.nextInt(4));
      case 2 -> world.disk().fail(IoKind.WRITE, 1 + random.nextInt(6));
      case 3 -> world.disk().fail(IoKind.NAME, 1 + random.nextInt(4));
      case 4 -> world.disk().fail(IoKind.DIR_SYNC, 1 + random.nextInt(2));
      default -> {}
    }
    index++;
    begun.put(index, new TreeMap<>(model));
    long at = index;
    running.put(at, StoreWorld.begin(store, at, "meta " + at, () -> requireWritten(store, at)));
  }

  /** A checkpoint that has waited for others has none of the changes that came meanwhile. */
  private void requireWritten(KvStore store, long at) {
    TreeMap<RowKey, Row> rows = new TreeMap<>();
    try (PinnedRows pinned = store.pin()) {
      assertThat(pinned.header().position().index()).isEqualTo(at);
      for (Namespace namespace : namespaces) {
        for (RowKind kind : RowKind.values()) {
          RowCursor cursor = pinned.scan(namespace, kind, ByteString.EMPTY);
          while (cursor.next()) {
            rows.put(new RowKey(namespace, kind, cursor.key()), cursor.row());
          }
        }
      }
    } catch (StoreDamage damage) {
      throw new AssertionError(damage);
    }
    assertThat(rows.equals(begun.get(at))).as("the rows of checkpoint %d", at).isTrue();
  }

  /** Takes note of how a checkpoint ended. */
  private void settled(StoreWorld world) {
    if (running.isEmpty()) {
      return;
    }
    Answer oldest = running.firstEntry().getValue();
    if (oldest.isDurable) {
      successes++;
      durable = running.firstKey();
    } else if (oldest.failure.isPresent()) {
      failures++;
    } else {
      return;
    }
    running.pollFirstEntry();
    world.disk().capacity(1L << 40);
    for (IoKind kind : IoKind.values()) {
      world.disk().fail(kind, 0);
    }
  }

  private void pinOrUnpin(KvStore store, SplittableRandom random) {
    if (pins.size() < 3) {
      pins.add(store.openSnapshot());
    } else {
      pins.remove(random.nextInt(pins.size())).close();
    }
  }

  private SortedFileStore reopen(StoreWorld world, SortedFileStore store, SplittableRandom random)
      throws Exception {
    reopens++;
    pins.clear();
    world.disk().capacity(1L << 40);
    for (IoKind kind : IoKind.values()) {
      world.disk().fail(kind, 0);
    }
    if (random.nextBoolean()) {
      world.node.crash(random.nextBoolean());
      world.restart();
    } else {
      store.close();
      world.settle();
    }
    running.clear();
    SortedFileStore next = StoreScript.open(world, "s");
    long found = next.recovered().position().index();
    assertThat(found).isBetween(durable, index);
    assertThat(next.recoveredMeta().toStringUtf8()).isEqualTo(found == 0 ? "" : "meta " + found);
    durable = found;
    model = new TreeMap<>(begun.get(found));
    assertThat(StoreWorld.rows(next).equals(model)).isTrue();
    return next;
  }

  private RowKey key(SplittableRandom random) {
    Namespace namespace = namespaces.get(random.nextInt(namespaces.size()));
    RowKind kind = random.nextInt(3) == 0 ? RowKind.SESSION : RowKind.DATA;
    byte[] key = new byte[1 + random.nextInt(2)];
    key[0] = (byte) (random.nextInt(KEYS) * 4);
    return new RowKey(namespace, kind, ByteString.copyFrom(key));
  }
}
