package io.flotilla.shardkv.store;

import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.checkpoint.Layer;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.BlockRange;
import io.flotilla.shardkv.store.table.KeyFilter;
import io.flotilla.shardkv.store.table.TableFile;
import io.flotilla.shardkv.store.table.TableKey;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * A stratified sample of the data rows in a checkpoint. It divides the tables into cells, and reads
 * one block of each, which stands for the whole cell. So it is exact if the blocks suffice.
 *
 * <p>Half of the cells come from cuts where the first bytes of the keys change. A family of few
 * keys, which may have large values, then gets blocks of its own and is not left to chance. On the
 * read loop, one call at a time.
 */
final class SamplePlan {
  /** Its multiples spread evenly over the numbers from 0 to 1. */
  private static final double GOLDEN_SHARE = 0.6180339887498949;

  private static final Comparator<Cell> LONGEST =
      Comparator.comparingDouble(cell -> -cell.blockRange.length());
  private static final Comparator<Cell> MOST_VARIED =
      Comparator.<Cell>comparingInt(cell -> cell.blockRange.sharedBytes()).thenComparing(LONGEST);

  private final ArrayDeque<Cell> cells = new ArrayDeque<>();
  private double chance;

  /** The live rows of a block, each of which stands for {@code weight} rows. */
  record Draw(List<KeyHead> rows, double weight) {}

  private record Cell(BlockRange blockRange, List<Layer> newer) {}

  private interface Cut {
    List<BlockRange> of(BlockRange whole) throws StoreDamage;
  }

  /** See {@link KvStore#sample}. */
  SamplePlan(Checkpoint files, Namespace namespace, KeyRange range, int blocks, double chance)
      throws StoreDamage {
    this.chance = chance;
    List<Layer> layers = files.layers();
    for (int i = 0; i < layers.size(); i++) {
      for (BlockRange blockRange : layers.get(i).blockRanges(namespace, range)) {
        cells.add(new Cell(blockRange, layers.subList(0, i)));
      }
      if (layers.get(i).hidesBelow(namespace)) {
        break;
      }
    }
    divide(blocks / 2, MOST_VARIED, BlockRange::aroundEdge);
    divide(blocks, LONGEST, BlockRange::halves);
  }

  boolean isDone() {
    return cells.isEmpty();
  }

  /** Reads the next blocks, until they had about {@code entriesMax} entries. */
  List<Draw> next(int entriesMax) throws StoreDamage {
    List<Draw> draws = new ArrayList<>();
    for (int entries = 0; entries < entriesMax && !isDone(); ) {
      Cell cell = cells.remove();
      chance = (chance + GOLDEN_SHARE) % 1;
      BlockRange block = cell.blockRange.blockAt(chance);
      List<KeyHead> rows = new ArrayList<>();
      TableFile.Cursor cursor = block.walk();
      for (var entry = cursor.next(); entry.isPresent(); entry = cursor.next(), entries++) {
        Optional<RowHead> head = entry.get().row().flatMap(StoredRow::head);
        if (head.isPresent() && !isOverridden(entry.get().key, cell.newer)) {
          rows.add(new KeyHead(TableKey.keyOf(entry.get().key), head.get()));
        }
      }
      double weight = cell.blockRange.isOneBlock() ? 1 : cell.blockRange.length() / block.length();
      draws.add(new Draw(rows, weight));
    }
    return draws;
  }

  private void divide(int cellsMax, Comparator<Cell> order, Cut cut) throws StoreDamage {
    PriorityQueue<Cell> open = new PriorityQueue<>(order);
    open.addAll(cells);
    cells.clear();
    while (!open.isEmpty() && open.size() + cells.size() < cellsMax) {
      Cell cell = open.remove();
      if (cell.blockRange.isOneBlock()) {
        cells.add(cell);
      } else {
        cut.of(cell.blockRange).forEach(part -> open.add(new Cell(part, cell.newer)));
      }
    }
    cells.addAll(open);
  }

  private static boolean isOverridden(byte[] tableKey, List<Layer> newer) throws StoreDamage {
    long fingerprint = newer.isEmpty() ? 0 : KeyFilter.fingerprint(tableKey);
    for (Layer layer : newer) {
      if (layer.has(tableKey, fingerprint)) {
        return true;
      }
    }
    return false;
  }
}
