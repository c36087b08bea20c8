package io.flotilla.shardkv.store.checkpoint;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.shardkv.store.resources.MappedFiles;
import io.flotilla.shardkv.store.resources.StoreSeams;
import java.util.Set;
import java.util.TreeSet;

/**
 * The files that a store finds at its start and that its manifest does not list. They are the
 * remains of a crash, or a {@code CondemnedCheckpoint}, or their manifest is missing. So they are
 * kept until the store is known to hold its rows without them. On the file loop.
 */
final class OrphanFiles {
  private final Disk disk;
  private final MappedFiles mapped;
  private final String directory;

  /** The files that must stay as they are until {@link #delete}. */
  private final Set<String> kept = new TreeSet<>();

  /** Those that go then. A snapshot may use the others; see {@code ReceivedFiles}. */
  private final Set<String> unwanted = new TreeSet<>();

  OrphanFiles(StoreSeams seams, String directory) {
    this.disk = seams.disk();
    this.mapped = seams.mapped();
    this.directory = directory;
  }

  /** Adds a file that the manifest does not list. */
  void add(String name, boolean isWanted) {
    kept.add(name);
    if (!isWanted) {
      unwanted.add(name);
    }
  }

  boolean keeps(String name) {
    return kept.contains(name);
  }

  boolean isUnwanted(String name) {
    return unwanted.contains(name);
  }

  /** A checkpoint of the store has the file now. */
  void adopted(String name) {
    kept.remove(name);
  }

  /** The bytes that {@link #delete} would free. */
  long unwantedBytes() throws DiskException {
    long bytes = 0;
    for (String name : unwanted) {
      if (disk.exists(directory + "/" + name)) {
        try (DiskFile file = disk.open(directory + "/" + name)) {
          bytes += file.size();
        }
      }
    }
    return bytes;
  }

  /** Deletes the unwanted files, and stops keeping the others. */
  void delete() throws DiskException {
    if (!kept.isEmpty()) {
      for (String name : unwanted) {
        if (disk.exists(directory + "/" + name)) {
          mapped.deleteOrphan(directory, name);
        }
      }
      unwanted.clear();
      kept.clear();
      disk.dirSync(directory);
    }
  }
}
