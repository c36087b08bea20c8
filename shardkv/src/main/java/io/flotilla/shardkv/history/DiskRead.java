package io.flotilla.shardkv.history;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads whole runs for one poll. It is planned on the loop, and runs on the read loop. */
final class DiskRead {
  /** A read ends with the run that exceeds this. */
  private static final int BYTES_MAX = 256 << 10;

  /** Small runs count as this much, which bounds the calls to the disk. */
  private static final int RUN_BYTES_MIN = 1 << 10;

  private record Step(Extent extent, long position) {}

  final List<StoredRun> runs = new ArrayList<>();

  /** The extents that cannot be read, each with its parts that still may be. */
  final Map<Extent, List<Extent>> unreadable = new LinkedHashMap<>();

  /** Whether a call of the disk has failed, which proves nothing about the file. */
  boolean hasFailed;

  private final List<Step> steps = new ArrayList<>();
  private long bytes;

  /** Plans to read each shard after its position, one shard after another. */
  DiskRead(Catalog catalog, Map<Integer, Long> positions) {
    long planned = 0;
    for (Map.Entry<Integer, Long> shard : positions.entrySet()) {
      long position = shard.getValue();
      Optional<Extent> next = catalog.continuing(shard.getKey(), position);
      while (next.isPresent() && planned < BYTES_MAX) {
        steps.add(new Step(next.get(), position));
        planned += Math.max(RUN_BYTES_MIN, next.get().length());
        position = next.get().to();
        next = catalog.continuing(shard.getKey(), position);
      }
    }
  }

  /** Stops at the first failure. Blocks. */
  void run(Disk disk) {
    for (int i = 0; i < steps.size() && bytes < BYTES_MAX && unreadable.isEmpty(); i++) {
      Step step = steps.get(i);
      try (DiskFile file = disk.open(HistoryFile.pathOf(step.extent().file()))) {
        read(file, step);
      } catch (DiskException failure) {
        unreadable.put(step.extent(), List.of());
        hasFailed = true;
      }
    }
  }

  private void read(DiskFile file, Step step) throws DiskException {
    Extent extent = step.extent();
    List<Extent> parts =
        extent.kind() == Extent.RUN
            ? List.of(extent)
            : blockOf(file, extent).map(Block::listed).orElse(List.of());
    if (parts.isEmpty()) {
      unreadable.put(extent, parts);
    }
    for (Extent part : parts) {
      if (part.to() > step.position() && bytes < BYTES_MAX) {
        Optional<Block> block = blockOf(file, part);
        if (block.isEmpty()) {
          unreadable.put(extent, parts.stream().filter(other -> !other.equals(part)).toList());
          return;
        }
        runs.add(new StoredRun(part, block.get().body().array()));
        bytes += Math.max(RUN_BYTES_MIN, part.length());
      }
    }
  }

  private static Optional<Block> blockOf(DiskFile file, Extent extent) throws DiskException {
    long end = (long) extent.offset() + Block.HEADER_BYTES + extent.length();
    return Block.read(file, extent.file(), extent.offset(), end)
        .filter(block -> block.extent().equals(extent));
  }
}
