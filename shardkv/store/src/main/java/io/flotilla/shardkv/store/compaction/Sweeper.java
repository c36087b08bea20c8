package io.flotilla.shardkv.store.compaction;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.checkpoint.CheckpointDirectory;
import io.flotilla.shardkv.store.checkpoint.DeadSpace;
import io.flotilla.shardkv.store.checkpoint.Layer;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.FileEntry;
import io.flotilla.shardkv.store.table.TableEntry;
import io.flotilla.shardkv.store.table.TableFile;
import io.flotilla.shardkv.store.table.TableFormat;
import io.flotilla.shardkv.store.table.TableWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Frees the space of dead entries one table at a time, oldest layer first. Each table is committed
 * by itself, so a sweep needs room only for what stays of one table, where a merge needs room for
 * all rows. On the file loop.
 *
 * <p>That first pass leaves large values in their files. The sweep then empties the files that have
 * dead values, a few at a time, by writing the tables that refer to them once more.
 *
 * <p>The layers are reserved as for a merge. They therefore stay in the current checkpoint, which
 * keeps their files, unless a snapshot replaces it.
 */
public final class Sweeper {
  /** Reports the sweep's progress, on the file loop; never if the store was closed. */
  public interface Listener {
    /** A checkpoint with one table swept is committed and retained. Call {@code next} to go on. */
    void committed(Checkpoint checkpoint, Runnable next);

    /** The sweep is over. After a failure, some tables still have their dead entries. */
    void ended(Optional<DiskException> failure);

    /** The sweep is over, because the checkpoint is corrupt. */
    void damaged(StoreDamage damage);
  }

  private final StoreSeams seams;
  private final CheckpointDirectory directory;
  private final TableFormat format;
  private final long begunAfter;
  private final Listener listener;
  private final List<Layer> layers;
  private final ArrayDeque<TableFile> tablesLeft = new ArrayDeque<>();

  /** The index in {@link #layers} of the layer that is being swept. */
  private int at;

  /** What stays of that layer's finished tables, apart from the data of clients. */
  private long overheadBytes;

  private boolean isFirstPass = true;

  /** The values files that are being emptied. */
  private Set<FileEntry> emptying = new LinkedHashSet<>();

  private Optional<TableSweep> sweep = Optional.empty();
  private Optional<Copy> copy = Optional.empty();
  private Optional<DiskException> lackOfSpace = Optional.empty();

  /** The new table that is being written. */
  private record Copy(long number, TableWriter writer) {}

  /**
   * @param layers all layers of the newest checkpoint
   * @param begunAfter the restore count at the start; another restore cancels the sweep
   */
  public Sweeper(
      StoreSeams seams,
      CheckpointDirectory directory,
      List<Layer> layers,
      TableFormat format,
      long begunAfter,
      Listener listener) {
    this.seams = seams;
    this.directory = directory;
    this.layers = new ArrayList<>(layers);
    this.at = layers.size();
    this.format = format;
    this.begunAfter = begunAfter;
    this.listener = listener;
  }

  /** Does one slice of work and schedules the next. */
  public void run() {
    if (directory.isClosed()) {
      discardCopy();
      return;
    }
    try {
      // SAFETY restored-is-not-swept: the tables of the sweep are no longer the current ones
      if (directory.restores() != begunAfter) {
        throw new DiskException.Full("a restored checkpoint took the place of the one being swept");
      }
      directory.settle();
      step();
    } catch (DiskException failure) {
      discardCopy();
      listener.ended(Optional.of(failure));
    } catch (StoreDamage damage) {
      discardCopy();
      listener.damaged(damage);
    }
  }

  private void step() throws DiskException, StoreDamage {
    if (sweep.isEmpty() && !beginTable()) {
      listener.ended(lackOfSpace);
      return;
    }
    long startNanos = seams.fileLoop().nanoTime();
    TableSweep table = sweep.orElseThrow();
    boolean isReady =
        copy.isPresent()
            ? table.copySlice(copy.get().writer())
            : table.countSlice() && counted(table);
    if (isReady) {
      commit(table);
    } else {
      // Like a merge, a sweep uses at most half of the loop's time.
      seams.fileLoop().schedule(seams.fileLoop().nanoTime() - startNanos, this::run);
    }
  }

  /** Returns false if no table is left. */
  private boolean beginTable() throws DiskException {
    while (tablesLeft.isEmpty()) {
      isFirstPass &= at > 0;
      if (!isFirstPass) {
        return beginMove() || (chooseFiles() && beginMove());
      }
      at--;
      overheadBytes = 0;
      tablesLeft.addAll(layers.get(at).tables());
    }
    sweep =
        Optional.of(
            new TableSweep(layers, at, tablesLeft.remove(), ValueRules.staying(seams.sizes())));
    return true;
  }

  /** Returns false if no values file is worth emptying, or none fits. */
  private boolean chooseFiles() throws DiskException {
    List<TableEntry> tables =
        layers.stream().flatMap(layer -> layer.entry().tables().stream()).toList();
    emptying = ValueRules.toEmpty(tables, seams.space().room(), seams.sizes());
    if (emptying.isEmpty() && DeadSpace.wastedBytes(tables) > 0) {
      lackOfSpace = Optional.of(new DiskException.Full("no space to move large values"));
    }
    return !emptying.isEmpty();
  }

  /** Returns false if no table refers to a file that is being emptied. */
  private boolean beginMove() {
    for (at = 0; at < layers.size(); at++) {
      for (TableFile table : layers.get(at).tables()) {
        Set<FileEntry> moved = ValueRules.movedWith(table.entry(), emptying, seams.sizes());
        if (!moved.isEmpty()) {
          Predicate<FileEntry> staying =
              ValueRules.staying(seams.sizes()).and(file -> !moved.contains(file));
          sweep = Optional.of(new TableSweep(layers, at, table, staying));
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Skips the table or starts its copy. Returns true if nothing stays, so that it needs no copy.
   */
  private boolean counted(TableSweep table) throws DiskException {
    if (table.keptBytes() == 0) {
      return true;
    }
    long neededBytes = table.copyBytes() + 2L * TableFile.PAGE_BYTES;
    if (isFirstPass && !DeadSpace.isWorthACopy(table.deadBytes(), table.keptBytes())) {
      finishTable(table, table.deadBytes());
    } else if (seams.disk().freeSpace() < neededBytes) {
      DiskException full =
          new DiskException.Full("no space to copy " + neededBytes + " bytes of rows");
      if (!isFirstPass) {
        throw full;
      }
      // A later table may need less, and free enough for the next sweep.
      lackOfSpace = Optional.of(full);
      finishTable(table, 0);
    } else {
      long number = directory.nextNumber();
      copy = Optional.of(new Copy(number, directory.createTable(number, format)));
    }
    return false;
  }

  private void commit(TableSweep table) throws DiskException, StoreDamage {
    Optional<Layer> swept =
        table.layerWith(
            copy.isPresent()
                ? Optional.of(directory.finishTable(copy.get().writer(), at == layers.size() - 1))
                : Optional.empty());
    Checkpoint current = directory.current();
    Checkpoint next =
        new Checkpoint(
            current.manifest().header(),
            current.manifest().meta(),
            current.replaced(List.of(layers.get(at)), swept.stream().toList()));
    directory.draft(next.manifest());
    List<Long> numbers = copy.stream().map(Copy::number).toList();
    copy.ifPresent(done -> done.writer().close());
    // From here on the directory decides whether the copy stays.
    copy = Optional.empty();
    directory.commitDraft(next, numbers);
    if (swept.isPresent()) {
      layers.set(at, swept.get());
      finishTable(table, 0);
    } else {
      layers.remove(at);
      sweep = Optional.empty();
    }
    listener.committed(next, this::run);
  }

  private void finishTable(TableSweep table, long toleratedBytes) {
    sweep = Optional.empty();
    overheadBytes += table.keptBytes() - table.keptDataBytes() + toleratedBytes;
    if (isFirstPass && tablesLeft.isEmpty()) {
      layers.get(at).measured(overheadBytes);
    }
  }

  private void discardCopy() {
    if (copy.isPresent()) {
      copy.get().writer().close();
      directory.discard(copy.get().number());
    }
  }
}
