package io.flotilla.shardkv.store;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.store.memory.TableMemory;

/**
 * The resources that a node's stores share.
 *
 * @param disk holds their files
 * @param loop owns the stores
 * @param fileLoop opens and writes files
 * @param readLoop reads rows from files, so that reads do not wait for writes
 * @param sizes memory and file sizes
 * @param memory the budget for in-memory tables
 * @param backlog bounds the rows between the read loop and {@code loop}
 * @param space shares the disk's free space among merges
 * @param mapped deletes files
 * @param meter receives metrics
 */
public record StoreSeams(
    Disk disk,
    EventLoop loop,
    EventLoop fileLoop,
    EventLoop readLoop,
    StoreSizes sizes,
    TableMemory memory,
    ReadBacklog backlog,
    MergeSpace space,
    MappedFiles mapped,
    Meter meter) {
  /** Creates the memory budget from {@code sizes}. */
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
        new ReadBacklog(loop),
        new MergeSpace(disk),
        new MappedFiles(disk),
        meter);
  }
}
