package io.flotilla.shardkv.store.memory;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.LayerWalk;
import io.flotilla.shardkv.store.walk.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When the keys of a layer are put in order. */
final class OverlayTest {
  private static final Namespace WALKED = new Namespace(1, 1);
  private static final Namespace OTHER = new Namespace(2, 1);
  private static final int KEYS = 1_000;
  private static final TableMemory MEMORY = new TableMemory(0);

  @Test
  void tableScannedInThePreviousOverlayIsSortedOnInsertion() throws Exception {
    Overlay below = new Overlay(MEMORY);
    fill(below);
    assertThat(keys(below, WALKED)).hasSize(KEYS).isSortedAccordingTo(KeyOrder.UNSIGNED);
    Overlay above = below.next();
    fill(above);
    assertThat(above.order(WALKED, RowKind.DATA, KEYS)).isZero();
    assertThat(above.order(OTHER, RowKind.DATA, KEYS)).as("nobody walked it").isEqualTo(KEYS);
    assertThat(keys(above, WALKED)).hasSize(KEYS).isSortedAccordingTo(KeyOrder.UNSIGNED);
    assertThat(keys(above, OTHER)).hasSize(KEYS).isSortedAccordingTo(KeyOrder.UNSIGNED);
  }

  @Test
  void rowsOfManyShardsOfOneEpochStayApart() throws Exception {
    Overlay layer = new Overlay(MEMORY);
    for (int shard = 0; shard < 1_024; shard++) {
      ByteString key = bytes("of " + shard);
      layer.put(new Namespace(shard, 1), RowKind.DATA, key, Slot.of(Row.of(key, 1)));
    }
    for (int shard = 0; shard < 1_024; shard++) {
      assertThat(keys(layer, new Namespace(shard, 1))).containsExactly(bytes("of " + shard));
    }
  }

  @Test
  void droppingANamespaceFreesItsOrderAndItsLargeValues() throws Exception {
    Overlay layer = new Overlay(MEMORY);
    fill(layer);
    long filled = layer.bytes();
    keys(layer, WALKED);
    layer.put(OTHER, RowKind.DATA, bytes("x"), Slot.of(Row.of(bytes("x".repeat(100_000)), 1)));
    layer.drop(WALKED);
    layer.drop(OTHER);
    assertThat(layer.bytes()).isLessThan(filled);
    assertThat(layer.liveBytes()).isZero();
  }

  @Test
  void scanOfSessionsLeavesNoOrderForPutsToMaintain() throws Exception {
    Overlay scanned = new Overlay(MEMORY);
    Overlay plain = new Overlay(MEMORY);
    for (int i = 0; i < KEYS; i++) {
      ByteString key = sessionKey(KEYS - i);
      scanned.put(WALKED, RowKind.SESSION, key, Slot.of(Row.of(key, 0)));
      plain.put(WALKED, RowKind.SESSION, key, Slot.of(Row.of(key, 0)));
      LayerWalk walk = scanned.walk(WALKED, RowKind.SESSION, ByteString.EMPTY, Direction.FORWARD);
      walk.advance();
      assertThat(walk.key()).isEqualTo(key);
    }
    assertThat(scanned.bytes()).isEqualTo(plain.bytes());
  }

  @Test
  void consecutiveSessionsRarelyShareAHash() {
    int sessions = 100_000;
    assertThat(
            IntStream.range(0, sessions)
                .map(i -> KeyIndex.hash(WALKED, RowKind.SESSION, sessionKey(i)))
                .distinct()
                .count())
        .isGreaterThan(sessions - 10);
  }

  private static ByteString sessionKey(long session) {
    return ByteString.copyFrom(Longs.toByteArray(session));
  }

  private static void fill(Overlay layer) {
    for (int i = 0; i < KEYS; i++) {
      ByteString key = bytes("key" + i * 7_919 % KEYS);
      layer.put(WALKED, RowKind.DATA, key, Slot.of(Row.of(key, i)));
      layer.put(OTHER, RowKind.DATA, key, Slot.of(Row.of(key, i)));
    }
  }

  private static List<ByteString> keys(Overlay layer, Namespace namespace) throws StoreDamage {
    List<ByteString> keys = new ArrayList<>();
    LayerWalk walk = layer.walk(namespace, RowKind.DATA, ByteString.EMPTY, Direction.FORWARD);
    for (walk.advance(); !walk.atEnd(); walk.advance()) {
      keys.add(walk.key());
    }
    return keys;
  }
}
