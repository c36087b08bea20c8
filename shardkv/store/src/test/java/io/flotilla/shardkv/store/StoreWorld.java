package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.SnapshotSink;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.raft.StateMachine;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.sim.SimDisk;
import io.flotilla.sim.SimNode;
import io.flotilla.sim.Simulation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** One simulated node with the two loops of a store, and what tests do with stores. */
public final class StoreWorld {

  private final SplittableRandom random = new SplittableRandom(1);

  private static final long LONG_NANOS = 3_600_000_000_000L;

  public final Simulation simulation;
  public final SimNode node;
  public EventLoop loop;
  EventLoop fileLoop;
  public EventLoop readLoop;

  public StoreWorld(long seed) {
    this.simulation = new Simulation(seed);
    this.node = simulation.node("n1");
    this.loop = node.loop("group");
    this.fileLoop = node.loop("files");
    this.readLoop = node.loop("reads");
  }

  public SimDisk disk() {
    return node.disk();
  }

  /** The seams for a store on this node. */
  public StoreSeams seams(StoreSizes sizes) {
    return new StoreSeams(disk(), loop, fileLoop, readLoop, sizes, simulation.meter());
  }

  /** The files of a checkpoint in {@code src/test/resources}, which has two layers. */
  public static final List<String> GOLDEN_FILES =
      List.of("MANIFEST", "sorted-1.sdb", "values-1.dat", "sorted-2.sdb");

  /** Puts that checkpoint, as a release of this format wrote it, into the directory "s". */
  public void install(int format) throws IOException, DiskException {
    disk().createDirectories("s");
    for (String name : GOLDEN_FILES) {
      try (DiskFile file = disk().create("s/" + name)) {
        file.write(0, ByteBuffer.wrap(Files.readAllBytes(golden(format).resolve(name))));
      }
    }
  }

  public static Path golden(int format) {
    return Path.of("src/test/resources/checkpoint-" + format);
  }

  /** Runs all pending work. */
  public void settle() {
    simulation.runFor(LONG_NANOS);
  }

  /** A new process on a dead node. */
  public void restart() {
    node.restart(() -> {
      loop = node.loop("group");
      fileLoop = node.loop("files");
      readLoop = node.loop("reads");
    });
  }

  /** Bytes that do not compress. */
  public ByteString noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  public static SnapshotHeader header(long index) {
    return new SnapshotHeader(
        new LogPosition(3, index), new Membership(List.of(1, 2, 3), List.of(), List.of(7)));
  }

  /** Begins a checkpoint; what it answers shows after {@link #settle}. */
  public static Answer begin(KvStore store, long index, String meta) {
    return begin(store, index, meta, () -> {});
  }

  /** The same, and runs {@code onDurable} in the step in which it succeeds. */
  static Answer begin(KvStore store, long index, String meta, Runnable onDurable) {
    Answer answer = new Answer();
    answer.onDurable = onDurable;
    store.checkpoint(header(index), bytes(meta), answer);
    return answer;
  }

  /** Writes a checkpoint, which must succeed. */
  public void checkpoint(KvStore store, long index, String meta) {
    Answer answer = begin(store, index, meta);
    settle();
    if (!answer.isDurable) {
      throw new AssertionError("checkpoint failed: " + answer.failure);
    }
  }

  /** All rows of a store. */
  public static TreeMap<RowKey, Row> rows(KvStore store) throws StoreDamage {
    TreeMap<RowKey, Row> rows = new TreeMap<>();
    for (Namespace namespace : store.namespaces()) {
      for (RowKind kind : RowKind.values()) {
        RowCursor cursor = store.scan(namespace, kind, ByteString.EMPTY);
        while (cursor.next()) {
          rows.put(new RowKey(namespace, kind, cursor.key()), cursor.row());
        }
      }
    }
    return rows;
  }

  /** Sends the newest checkpoint of one store to another, in pieces; answers what commit did. */
  public static boolean send(KvStore from, KvStore to, int pieceBytes) throws DiskException {
    try (SnapshotSource source = from.openSnapshot()) {
      SnapshotSink sink = to.beginRestore(source.header(), source.length());
      long offset = 0;
      for (ByteString piece = source.read(0, pieceBytes);
          !piece.isEmpty();
          piece = source.read(offset, pieceBytes)) {
        sink.write(offset, piece);
        offset += piece.size();
      }
      return sink.commit();
    }
  }

  /** What a checkpoint answered. */
  public static final class Answer implements StateMachine.CheckpointDone {
    private Runnable onDurable = () -> {};
    public boolean isDurable;
    public Optional<DiskException> failure = Optional.empty();

    @Override
    public void durable() {
      isDurable = true;
      onDurable.run();
    }

    @Override
    public void failed(DiskException cause) {
      failure = Optional.of(cause);
    }
  }
}
