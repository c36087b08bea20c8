package io.flotilla.shardkv.store.table;

import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.EntryView;
import java.nio.ByteBuffer;

/**
 * Shows the entries of a table with blocks to a merge. It searches the index only for the first
 * block, and then takes each block's neighbour. Not thread-safe.
 */
final class BlockEntries implements Records.Entries {
  private final MappedFile file;
  private final TableSearch search;
  private final byte[] from;
  private final byte[] to;
  private final Block block = new Block();
  private boolean hasBegun;
  private boolean isLastBlock;
  private int page;
  private int node;
  private int next;
  private int end;

  BlockEntries(MappedFile file, TableSearch search, byte[] from, byte[] to) {
    this.file = file;
    this.search = search;
    this.from = from;
    this.to = to;
  }

  @Override
  public boolean next(EntryView view) throws StoreDamage {
    while (next == end) {
      if (isLastBlock) {
        return false;
      }
      readBlock();
    }
    block.show(next++, view);
    return true;
  }

  @Override
  public ByteBuffer record() {
    return block.record(next - 1);
  }

  private void readBlock() throws StoreDamage {
    byte[] key = hasBegun ? block.end() : from;
    if (!file.guarded(this::copyNext).unpack()) {
      throw file.damage("checksum of a block");
    }
    // SAFETY merged-blocks-adjoin: a damaged index may skip a block, whose rows would be lost
    if (!block.covers(key, true)) {
      throw file.damage("the index leads to a wrong block");
    }
    next = hasBegun ? 0 : block.ceiling(from);
    hasBegun = true;
    isLastBlock = block.covers(to, false);
    end = isLastBlock ? block.ceiling(to) : block.size();
  }

  private Block copyNext() {
    if (!hasBegun) {
      page = search.floorPage(from, true);
      node = search.floorNode(page, from, true);
    } else if (++node == search.nodes(page)) {
      page++;
      node = 0;
    }
    return search.copyPair(page, node, block);
  }
}
