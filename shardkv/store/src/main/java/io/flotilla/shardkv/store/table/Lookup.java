package io.flotilla.shardkv.store.table;

import io.flotilla.base.runtime.MappedReads;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The lookup of one key in one table, which can share its waits for memory with others.
 *
 * <p>A lookup in a large table misses the processor's caches on the index of a page, and then on
 * the block that the index names. One lookup after another waits for all those misses in turn. So
 * {@link #prepare} takes a batch through each stage together, and the processor waits for the
 * misses of many keys at once.
 *
 * <p><b>Invariant:</b> the stages only choose a block. {@link #finish} verifies that block and its
 * range of keys as every lookup does, so it alone proves absence and reports damage. Not
 * thread-safe.
 */
public final class Lookup {
  /** A processor waits for about this many misses at once, and their blocks fit its cache. */
  public static final int BATCH_KEYS = 16;

  /** About the length of a page's index, and of a small block. */
  private static final int INDEX_BYTES = 1 << 10;

  private static final int BLOCK_BYTES = 2 << 10;

  /** Takes the touched bytes, so that the compiler keeps their loads. Races are harmless. */
  private static final byte[] TOUCHED = new byte[1];

  private final TableFile table;
  private final Records.Search search;

  /** A search that can find its block in advance. Its steps run inside a guard for mapped reads. */
  interface Staged extends Records.Search {
    ByteBuffer file();

    /** Finds the key's page by the fences, and returns where its index starts in the file. */
    int findPage();

    /** Then finds the key's block by that index, and returns where it starts. */
    int findBlock();
  }

  Lookup(TableFile table, Records.Search search) {
    this.table = table;
    this.search = search;
  }

  /** Finds the blocks of lookups in any tables. It changes none of their results. */
  public static void prepare(List<Lookup> batch) {
    List<Staged> staged = new ArrayList<>(batch.size());
    for (Lookup lookup : batch) {
      if (lookup.search instanceof Staged search) {
        staged.add(search);
      }
    }
    if (staged.size() < 2) {
      return;
    }
    try {
      TOUCHED[0] = MappedReads.call(() -> locate(staged));
    } catch (RuntimeException | InternalError damage) {
      // Only the lookup that has met it knows the file, and meets it again when it finishes.
    }
  }

  private static byte locate(List<Staged> batch) {
    ByteBuffer[] files = new ByteBuffer[batch.size()];
    int[] places = new int[files.length];
    for (int i = 0; i < files.length; i++) {
      files[i] = batch.get(i).file();
      places[i] = batch.get(i).findPage();
    }
    int touched = touchEnds(files, places, INDEX_BYTES);
    for (int i = 0; i < files.length; i++) {
      places[i] = batch.get(i).findBlock();
    }
    return (byte) (touched + touchEnds(files, places, BLOCK_BYTES));
  }

  /**
   * Reads both ends of a range in each file. Only in so short a loop does the processor have the
   * reads of many keys under way, and it fetches the bytes in between well by itself.
   */
  private static int touchEnds(ByteBuffer[] files, int[] places, int bytes) {
    int sum = 0;
    for (int i = 0; i < files.length; i++) {
      sum += files[i].get(places[i]);
    }
    for (int i = 0; i < files.length; i++) {
      sum += files[i].get(Math.min(places[i] + bytes, files[i].limit() - 1));
    }
    return sum;
  }

  /** What the table has for the key. */
  public Optional<TableFile.Found> finish() throws StoreDamage {
    return search.finish().map(table::found);
  }
}
