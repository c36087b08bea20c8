package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static io.flotilla.shardkv.store.row.RowKind.DATA;
import static io.flotilla.shardkv.store.row.RowKind.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.StoreWorld.Answer;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.sim.SimCrash;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A script that exercises everything in a store once: checkpoints of several tables, small ones on
 * large ones, one without changes, a dropped namespace, merges in steps and a restore. After any
 * interruption the store must hold one complete state of the script, no older than the last durable
 * one.
 */
public final class StoreScript {
  static final StoreSizes SIZES = new StoreSizes(1 << 30, 48 << 10, 32 << 10);
  public static final String PATH = "groups/7.1";

  private static final Namespace ONE = new Namespace(1, 1);
  private static final Namespace TWO = new Namespace(2, 1);

  final StoreWorld world;
  private final SplittableRandom random = new SplittableRandom(99);
  private final TreeMap<Long, TreeMap<RowKey, Row>> states = new TreeMap<>();
  private long durable;
  private long begun;

  public StoreScript(StoreWorld world) {
    this.world = world;
    states.put(0L, new TreeMap<>());
  }

  public static SortedFileStore open(StoreWorld world, String path) throws Exception {
    return SortedFileStore.open(world.seams(SIZES), path);
  }

  /** Runs the script; returns early if the node dies. */
  public void run() throws Exception {
    try {
      SortedFileStore store = open(world, PATH);
      fill(store, ONE, 80);
      fill(store, TWO, 80);
      if (!checkpoint(store, 1)) {
        return;
      }
      // The merge that follows takes one step for each namespace.
      fill(store, ONE, 70);
      fill(store, TWO, 70);
      if (!checkpoint(store, 2)) {
        return;
      }
      fill(store, ONE, 15);
      store.dropNamespace(TWO);
      if (!checkpoint(store, 3) || !checkpoint(store, 4) || !restore(store, 5)) {
        return;
      }
      fill(store, TWO, 10);
      if (checkpoint(store, 6)) {
        store.close();
        world.settle();
      }
    } catch (SimCrash e) {
      assertThat(world.node.isAlive()).isFalse();
    }
  }

  /** Checks that {@code store} holds one of the allowed states. */
  public void verify(KvStore store) throws StoreDamage {
    long index = store.recovered().position().index();
    assertThat(index).isBetween(durable, begun);
    assertThat(store.recoveredMeta()).isEqualTo(meta(index));
    assertThat(StoreWorld.rows(store).equals(states.get(index))).isTrue();
  }

  /** The files of the store. */
  public List<String> files() {
    List<String> files = new ArrayList<>();
    for (String path : world.disk().files()) {
      if (path.startsWith(PATH + "/")) {
        files.add(path);
      }
    }
    return files;
  }

  private static ByteString meta(long index) {
    return index == 0 ? ByteString.EMPTY : bytes("meta " + index);
  }

  private void fill(KvStore store, Namespace namespace, int rows) {
    for (int i = 0; i < rows; i++) {
      byte[] value = new byte[random.nextInt(10) == 0 ? 9_000 : random.nextInt(3_000)];
      random.nextBytes(value);
      RowKind kind = random.nextInt(4) == 0 ? SESSION : DATA;
      ByteString key = bytes("key " + random.nextInt(300));
      if (random.nextInt(5) == 0) {
        store.remove(namespace, kind, key);
      } else {
        store.put(namespace, kind, key, Row.of(ByteString.copyFrom(value), random.nextLong()));
      }
    }
  }

  private boolean checkpoint(KvStore store, long index) throws StoreDamage {
    states.put(index, StoreWorld.rows(store));
    begun = index;
    Answer answer = new Answer();
    store.checkpoint(StoreWorld.header(index), meta(index), answer);
    world.settle();
    if (answer.isDurable) {
      durable = index;
    }
    return world.node.isAlive();
  }

  private boolean restore(KvStore store, long index) throws Exception {
    StoreWorld elsewhere = new StoreWorld(1);

    SortedFileStore leader = open(elsewhere, "leader");
    fill(leader, ONE, 50);
    fill(leader, TWO, 50);
    states.put(index, StoreWorld.rows(leader));
    Answer answer = new Answer();
    leader.checkpoint(StoreWorld.header(index), meta(index), answer);
    elsewhere.settle();
    begun = index;
    assertThat(StoreWorld.send(leader, store, 50_000)).isTrue();
    durable = index;
    store.restored();
    world.settle();
    return world.node.isAlive();
  }

  /** Checks that an interrupted store opens, is cleaned up and takes a checkpoint. */
  public void goOn() throws Exception {
    SortedFileStore store = open(world, PATH);
    verify(store);
    store.put(ONE, DATA, bytes("after"), Row.of(bytes("after"), 1));
    states.put(7L, StoreWorld.rows(store));
    world.checkpoint(store, 7, "meta 7");
    begun = 7;
    durable = 7;
    store.close();
    world.settle();
    SortedFileStore again = open(world, PATH);
    verify(again);
    Optional<Row> row = again.get(ONE, DATA, bytes("after"));
    assertThat(row).contains(Row.of(bytes("after"), 1));
    long tables = files().stream().filter(file -> file.endsWith(".sdb")).count();
    long bytes = 0;
    for (String file : files()) {
      bytes += file.endsWith("MANIFEST") ? 0 : world.disk().length(file);
    }
    assertThat(tables).isBetween(1L, 12L);
    assertThat(again.stats().diskBytes()).isEqualTo(bytes);
  }
}
