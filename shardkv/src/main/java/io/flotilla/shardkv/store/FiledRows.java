package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.SnapshotSink;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.shardkv.store.CheckpointWriter.Heading;
import io.flotilla.shardkv.store.LayerEntry.NamespaceEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The rows of a store that are in files: the newest checkpoint, what is being written on top of it,
 * and merges of its layers, which go on by themselves while checkpoints come and go. On the group's
 * loop.
 */
final class FiledRows {
  private final StoreSeams seams;
  private final CheckpointDirectory directory;
  private final FileReads reads;
  private final AtomicReference<Optional<Checkpoint>> committed =
      new AtomicReference<>(Optional.empty());
  private Checkpoint newest;
  private Consumer<StoreDamage> onDamage = damage -> {};
  private long restores;

  /** How many of the oldest layers wait for the end of a merge. */
  private int merging;

  private boolean isClosed;

  /** Reads all files once. Blocks: on the file loop. */
  FiledRows(StoreSeams seams, String path) throws DiskException, StoreDamage {
    this.seams = seams;
    this.directory = new CheckpointDirectory(seams.disk(), path);
    this.reads = new FileReads(seams, this::damaged);
    this.newest = directory.open();
  }

  /** Looks for damage from now on, and tells of what anybody meets. */
  void onDamage(Consumer<StoreDamage> listener) {
    onDamage = listener;
    new Scrubber(seams, directory, () -> newest, this::damaged).start();
  }

  SnapshotHeader header() {
    return newest.manifest().header();
  }

  ByteString meta() {
    return newest.manifest().meta();
  }

  Optional<Row> get(Namespace namespace, RowKind kind, ByteString key) throws StoreDamage {
    return newest.get(namespace, kind, key);
  }

  /** Whether it takes a look into files to say what they hold of a key. */
  boolean mayKnow(RowKey row) {
    return newest.mayKnow(row.namespace(), row.kind(), row.key());
  }

  /** Who waits for rows. */
  interface Found {
    /**
     * What the files say of each key that was asked for; {@code areNewest} unless there is another
     * checkpoint by now.
     */
    void rows(List<Optional<Row>> rows, boolean areNewest);

    /** The files are damaged or closed. */
    void lost();
  }

  /**
   * Reads rows on the read loop, together: to wake it costs more than a row. False if too many wait
   * there.
   */
  boolean read(List<RowKey> keys, Found found) {
    if (reads.isFull()) {
      return false;
    }
    Checkpoint view = newest;
    reads.read(
        keys.size(),
        () -> {
          List<Optional<Row>> rows = new ArrayList<>(keys.size());
          for (RowKey key : keys) {
            rows.add(view.get(key.namespace(), key.kind(), key.key()));
          }
          return rows;
        },
        new FileReads.Heard<>() {
          @Override
          public void found(List<Optional<Row>> rows) {
            // SAFETY only-newest-rows-are-cached: an older one would hide the newer checkpoint
            boolean areNewest = view == newest;
            found.rows(rows, areNewest);
          }

          @Override
          public void lost() {
            found.lost();
          }
        });
    return true;
  }

  /** See {@link KvStore#readAhead}. */
  boolean readAhead(KvStore.AheadReader reader, Runnable then) {
    Checkpoint view = newest;
    if (view.layers().isEmpty()) {
      then.run();
      return true;
    }
    if (reads.isFull()) {
      return false;
    }
    reads.read(
        1,
        () -> {
          reader.read(view::scan);
          return view;
        },
        new FileReads.Heard<>() {
          @Override
          public void found(Checkpoint walked) {
            then.run();
          }

          @Override
          public void lost() {
            then.run();
          }
        });
    return true;
  }

  /** Walks over what the layers know. */
  LayerWalk walk(Namespace namespace, RowKind kind, ByteString fromInclusive) {
    return newest.walk(namespace, kind, fromInclusive);
  }

  /** What is read from now on. */
  Checkpoint newest() {
    return newest;
  }

  /** Whether too many reads wait to begin another. */
  boolean isFull() {
    return reads.isFull();
  }

  /** Lets {@code look} read from {@link #newest} where a disk may be waited for. */
  <T> void look(FileReads.Look<T> look, FileReads.Heard<T> heard) {
    reads.read(1, look, heard);
  }

  boolean isClosed() {
    return isClosed;
  }

  /** What the layers say about namespaces that no newer layer has dropped. */
  List<NamespaceEntry> namespaces() {
    List<NamespaceEntry> visible = new ArrayList<>();
    TreeSet<Namespace> hidden = new TreeSet<>();
    for (LayerEntry layer : newest.manifest().layers()) {
      layer.namespaces().stream()
          .filter(entry -> !hidden.contains(entry.namespace()))
          .forEach(visible::add);
      layer.namespaces().stream()
          .filter(NamespaceEntry::hidesBelow)
          .forEach(entry -> hidden.add(entry.namespace()));
    }
    return visible;
  }

  /** Bytes of all files in force or pinned. */
  long diskBytes() {
    return directory.diskBytes();
  }

  /** Writes a checkpoint with what has changed; the smallest layers become one with it. */
  void checkpoint(Heading heading, Overlay changes, Consumer<Optional<DiskException>> ended) {
    List<Layer> layers = newest.layers();
    long bytes = changes.liveBytes() + seams.sizes().smallBytes();
    int absorbed =
        changes.namespaces().isEmpty()
            ? 0
            : MergeRules.absorbed(newest.manifest().layers(), bytes, merging);
    LayerWriter.Sources sources =
        new LayerWriter.Sources(
            changes,
            layers.subList(0, absorbed),
            absorbed == layers.size(),
            seams.sizes().fileBytes());
    write(Optional.of(heading), sources, "flotilla_store_checkpoint", ended);
  }

  /**
   * Merges layers if that is due; what checkpoints write meanwhile goes on top. A merge that fails
   * is tried again after the next checkpoint.
   */
  void maybeMerge() {
    List<Layer> layers = newest.layers();
    int due = merging > 0 ? 0 : MergeRules.due(newest.manifest().layers());
    if (due > 0) {
      merging = layers.size();
      LayerWriter.Sources sources =
          new LayerWriter.Sources(
              new Overlay(seams.memory()),
              layers.subList(0, due),
              due == layers.size(),
              seams.sizes().fileBytes());
      long begunAfter = restores;
      write(
          Optional.empty(),
          sources,
          "flotilla_store_merge",
          failure -> merging = restores == begunAfter ? 0 : merging);
    }
  }

  private void write(
      Optional<Heading> heading,
      LayerWriter.Sources sources,
      String metric,
      Consumer<Optional<DiskException>> ended) {
    CheckpointWriter.begin(
        directory,
        seams.fileLoop(),
        new CheckpointWriter.Plan(heading, newest, sources, restores),
        new Writing(metric, ended));
  }

  SnapshotSource openSnapshot() {
    Checkpoint pinned = newest;
    seams.fileLoop().execute(() -> directory.retain(pinned));
    return new CheckpointSource(
        pinned,
        damage -> seams.loop().execute(() -> damaged(damage)),
        () -> seams.fileLoop().execute(() -> directory.release(pinned)));
  }

  PinnedRows pin() {
    Checkpoint pinned = newest;
    seams.fileLoop().execute(() -> directory.retain(pinned));
    return new PinnedCheckpoint(
        pinned, () -> seams.fileLoop().execute(() -> directory.release(pinned)));
  }

  SnapshotSink beginRestore(SnapshotHeader header, long length) {
    return new CheckpointSink(
        directory,
        header,
        length,
        checkpoint -> committed.getAndSet(Optional.of(checkpoint)).ifPresent(directory::release));
  }

  /** What a sink has committed is the newest now. */
  void restored() {
    takeOver(committed.getAndSet(Optional.empty()).orElseThrow());
    restores++;
    merging = 0;
  }

  void close() {
    isClosed = true;
    reads.close();
    seams.fileLoop().execute(directory::close);
  }

  private void takeOver(Checkpoint checkpoint) {
    Checkpoint before = newest;
    newest = checkpoint;
    release(before);
  }

  /** By way of the read loop: who still reads there has asked before. */
  private void release(Checkpoint checkpoint) {
    seams.readLoop().execute(() -> seams.fileLoop().execute(() -> directory.release(checkpoint)));
  }

  /** Somebody has met damage. */
  void damaged(StoreDamage damage) {
    if (!isClosed) {
      onDamage.accept(damage);
    }
  }

  /** Takes what was written over, and passes on how it ended unless a restore took its place. */
  private final class Writing implements CheckpointWriter.Listener {
    private final long startNanos = seams.loop().nanoTime();
    private final long begunAfter = restores;
    private final String metric;
    private final Consumer<Optional<DiskException>> ended;

    Writing(String metric, Consumer<Optional<DiskException>> ended) {
      this.metric = metric;
      this.ended = ended;
    }

    @Override
    public void written(Checkpoint checkpoint) {
      seams.loop().execute(() -> taken(checkpoint));
    }

    private void taken(Checkpoint checkpoint) {
      seams.meter().observe(metric + "_seconds", (seams.loop().nanoTime() - startNanos) / 1e9);
      if (restores == begunAfter) {
        takeOver(checkpoint);
      } else {
        release(checkpoint);
      }
      end(Optional.empty());
    }

    @Override
    public void failed(DiskException failure) {
      seams
          .loop()
          .execute(
              () -> {
                seams.meter().count(metric + "_failures_total", 1);
                end(Optional.of(failure));
              });
    }

    @Override
    public void damaged(StoreDamage damage) {
      failed(new DiskException.Broken(damage.file() + " is damaged", damage));
      seams.loop().execute(() -> FiledRows.this.damaged(damage));
    }

    private void end(Optional<DiskException> failure) {
      if (!isClosed) {
        ended.accept(failure);
      }
    }
  }
}
