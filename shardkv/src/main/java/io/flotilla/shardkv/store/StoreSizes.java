package io.flotilla.shardkv.store;

import io.flotilla.base.check.Check;
import io.flotilla.shardkv.store.table.TableFile;

/**
 * The memory and file sizes of a node's stores.
 *
 * @param memoryBytes the budget for the in-memory tables of all stores
 * @param fileBytes the size at which a new table file is started
 * @param smallBytes layers up to a few times this size are always merged into the next one, to save
 *     a file
 */
public record StoreSizes(long memoryBytes, long fileBytes, long smallBytes) {
  /** For a heap of a gigabyte. */
  public static final StoreSizes DEFAULT = of(256L << 20);

  public StoreSizes {
    Check.that(memoryBytes > 0 && fileBytes > 0 && smallBytes >= 0, "store sizes");
  }

  /** The default file sizes with the given memory. */
  public static StoreSizes of(long memoryBytes) {
    return new StoreSizes(memoryBytes, 64 << 20, TableFile.PAGE_BYTES / 4);
  }
}
