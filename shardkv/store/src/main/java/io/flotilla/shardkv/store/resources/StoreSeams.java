package io.flotilla.shardkv.store.resources;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.store.memory.TableMemory;
import io.flotilla.shardkv.store.table.TableCache;

/**
 * The resources that a node's stores share.
 *
 * @param disk holds their files
 * @param loop owns the stores
 * @param fileLoop opens and writes files
 * @param readLoop reads rows from files, so that reads do not wait for writes
 * @param sizes memory and file sizes
 * @param memory the budget for in-memory tables
 * @param reads bounds what was read from files and is not yet used
 * @param space shares the disk's free space among merges
 * @param mapped deletes files
 * @param cache bounds the memory of filters, and knows whether the files are in memory
 * @param turns shares the file loop among merges
 * @param meter receives metrics
 */
public record StoreSeams(
    Disk disk,
    EventLoop loop,
    EventLoop fileLoop,
    EventLoop readLoop,
    StoreSizes sizes,
    TableMemory memory,
    ReadBudget reads,
    MergeSpace space,
    MappedFiles mapped,
    TableCache cache,
    MergeTurns turns,
    Meter meter) {
  /** Creates the memory budgets from {@code sizes}. */
  public StoreSeams(
      Disk disk,
      EventLoop loop,
      EventLoop fileLoop,
      EventLoop readLoop,
      StoreSizes sizes,
      Meter meter) {
    this(
        disk,
        loop,
        fileLoop,
        readLoop,
        sizes,
        new TableMemory(sizes.memoryBytes()),
        new ReadBudget(loop, sizes.readBytes()),
        new MergeSpace(disk),
        new MappedFiles(disk),
        new TableCache(sizes.filterBytes(), sizes.coldLookups()),
        new MergeTurns(fileLoop),
        meter);
  }

  /** How near checkpoints and merges are to stalling the writers, from 0 to 1. On {@code loop}. */
  public double pressure() {
    return Math.max(memory.pressure(), turns.pressure());
  }
}
