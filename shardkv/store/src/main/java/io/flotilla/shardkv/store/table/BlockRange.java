package io.flotilla.shardkv.store.table;

import com.google.common.base.Preconditions;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Neighbouring blocks of a table, which can be divided without reading them. In a table without
 * blocks, a node of the map takes the place of a block.
 *
 * <p>Only the index is read, which has no checksum. Damage there can spoil an estimate, but {@link
 * #walk} still verifies its rows. Immutable; any loop.
 */
public final class BlockRange {
  private final TableFile table;
  private final Mark first;
  private final Mark end;

  /** The start of a block, and the lowest key that counts from there on. */
  private static final class Mark {
    final int page;
    final int node;
    final int nodes;
    final byte[] key;

    Mark(int page, int node, int nodes, byte[] key) {
      Preconditions.checkArgument(nodes > 0, "a page without nodes");
      this.page = page;
      this.node = node;
      this.nodes = nodes;
      this.key = key;
    }

    /** The blocks of a page share its length of 1. */
    double position(int blocksAhead) {
      return page + (double) (node + blocksAhead) / nodes;
    }
  }

  private BlockRange(TableFile table, Mark first, Mark end) {
    this.table = table;
    this.first = first;
    this.end = end;
  }

  /** The keys from {@code from} on that lie before {@code to}, which must be higher. */
  public static BlockRange of(TableFile table, byte[] from, byte[] to) throws StoreDamage {
    return new BlockRange(table, floor(table, from, 0), floor(table, to, 1));
  }

  /** In pages. */
  public double length() {
    return end.position(0) - first.position(0);
  }

  public boolean isOneBlock() {
    return first.position(1) >= end.position(0);
  }

  /** The length of the start that all its keys have in common. */
  public int sharedBytes() {
    return Arrays.mismatch(first.key, end.key);
  }

  /** Two parts of about the same length. It must have several blocks. */
  public List<BlockRange> halves() throws StoreDamage {
    Mark middle = at(0.5);
    if (middle.position(0) <= first.position(0)) {
      middle = after(first);
    }
    return List.of(new BlockRange(table, first, middle), new BlockRange(table, middle, end));
  }

  /** Sets apart a block in which the keys change at the first byte that is not shared. */
  public List<BlockRange> aroundEdge() throws StoreDamage {
    BlockRange edge = this;
    while (!edge.isOneBlock()) {
      List<BlockRange> halves = edge.halves();
      edge = halves.get(halves.get(0).sharedBytes() <= halves.get(1).sharedBytes() ? 0 : 1);
    }
    List<BlockRange> parts = new ArrayList<>();
    parts.add(new BlockRange(table, first, edge.first));
    parts.add(edge);
    parts.add(new BlockRange(table, edge.end, end));
    parts.removeIf(part -> part.length() <= 0);
    return parts;
  }

  /** The block at a share of its length, which is from 0 and below 1. */
  public BlockRange blockAt(double share) throws StoreDamage {
    if (isOneBlock()) {
      return this;
    }
    Mark found = at(share);
    Mark start = found.position(0) <= first.position(0) ? first : found;
    return new BlockRange(table, start, start.position(1) >= end.position(0) ? end : after(start));
  }

  /** Reads its entries. */
  public TableFile.Cursor walk() throws StoreDamage {
    return table.walk(first.key, end.key, Direction.FORWARD);
  }

  /** The block of {@code key}, or with {@code ahead} 1, the place after the keys below it. */
  private static Mark floor(TableFile table, byte[] key, int ahead) throws StoreDamage {
    boolean isInclusive = ahead == 0;
    int page = table.inIndex(0, search -> search.floorPage(key, isInclusive));
    return table.inIndex(
        page,
        search ->
            new Mark(
                page, search.floorNode(page, key, isInclusive) + ahead, search.nodes(page), key));
  }

  private Mark at(double share) throws StoreDamage {
    double position =
        Math.min(first.position(0) + share * length(), Math.nextDown(end.position(0)));
    int page = (int) position;
    int nodes = table.inIndex(page, search -> search.nodes(page));
    return mark(page, Math.min(nodes - 1, (int) ((position - page) * nodes)));
  }

  private Mark after(Mark mark) throws StoreDamage {
    return mark.node + 1 < mark.nodes ? mark(mark.page, mark.node + 1) : mark(mark.page + 1, 0);
  }

  private Mark mark(int page, int node) throws StoreDamage {
    return table.inIndex(
        page, search -> new Mark(page, node, search.nodes(page), search.key(page, node)));
  }
}
