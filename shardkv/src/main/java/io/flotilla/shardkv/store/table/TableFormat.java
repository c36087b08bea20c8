package io.flotilla.shardkv.store.table;

/** How a new table is written. */
public enum TableFormat {
  /** One pair for each row, which nodes below feature level 4 can read. */
  PLAIN,
  /** Blocks of rows. */
  BLOCKS,
  /** Blocks and large values, each compressed where that pays. */
  COMPRESSED
}
