package io.flotilla.shardkv.store.table;

/** How a new table is written. */
public enum TableFormat {

  /** Blocks of rows. */
  BLOCKS,
  /**
   * Blocks and large values, each compressed where that pays. The bytes are the same on every
   * machine, as a seed of the simulator needs.
   */
  COMPRESSED,
  /**
   * The same by the library's native code, if it has some for this machine. That is much faster.
   */
  NATIVELY_COMPRESSED
}
