package io.flotilla.shardkv.store.resources;

import io.flotilla.base.check.Check;
import io.flotilla.base.runtime.HeapBudget;
import io.flotilla.shardkv.store.table.TableFile;
import io.flotilla.shardkv.store.table.TableFormat;

/**
 * The memory and file sizes of a node's stores.
 *
 * @param memoryBytes the budget for the in-memory tables of all stores
 * @param fileBytes the size at which a new table file is started
 * @param smallBytes layers up to a few times this size are always merged into the next one, to save
 *     a file
 * @param format how new tables are written
 * @param coldLookups so many lookups in a row must find their files in memory before the groups'
 *     loop does them itself
 */
public record StoreSizes(
    long memoryBytes, long fileBytes, long smallBytes, TableFormat format, long coldLookups) {
  private static final long COLD_LOOKUPS = 1 << 14;

  /** For a heap of a gigabyte. */
  public static final StoreSizes DEFAULT = of(256L << 20);

  public StoreSizes {
    Check.that(memoryBytes > 0 && fileBytes > 0 && smallBytes >= 0, "store sizes");
  }

  /** Sizes with compression. */
  public StoreSizes(long memoryBytes, long fileBytes, long smallBytes) {
    this(memoryBytes, fileBytes, smallBytes, TableFormat.COMPRESSED, COLD_LOOKUPS);
  }

  /** The same for a real node, with or without compression. */
  public StoreSizes compressing(boolean isOn) {
    return new StoreSizes(
        memoryBytes,
        fileBytes,
        smallBytes,
        isOn ? TableFormat.NATIVELY_COMPRESSED : TableFormat.BLOCKS,
        coldLookups);
  }

  /** The same with another number of {@link #coldLookups}. */
  public StoreSizes warmAfter(long lookups) {
    return new StoreSizes(memoryBytes, fileBytes, smallBytes, format, lookups);
  }

  /** A store of up to this size is small: it costs little to rewrite it, or to cache all rows. */
  public long smallStoreBytes() {
    return fileBytes / 4;
  }

  /** The budget for the filters of all tables, beside that of the rows. */
  long filterBytes() {
    return HeapBudget.FILTERS.besideRows(memoryBytes);
  }

  /** The size of the {@link ReadBudget}, beside that of the rows. */
  long readBytes() {
    return HeapBudget.READS.besideRows(memoryBytes);
  }

  /** The default file sizes with the given memory. */
  public static StoreSizes of(long memoryBytes) {
    return new StoreSizes(memoryBytes, 64 << 20, TableFile.PAGE_BYTES / 4);
  }
}
