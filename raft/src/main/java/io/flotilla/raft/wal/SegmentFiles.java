package io.flotilla.raft.wal;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The directory of a log: creates, renames and deletes segments durably. Log loop only.
 *
 * <p>Files of obsolete segments are reused. A new file would have to be filled with zeros first,
 * which writes every byte twice.
 *
 * <p>Segments are written through the page cache, because bypassing it hardly shortens a sync.
 */
final class SegmentFiles {
  private static final String UNINITIALIZED = "next";
  private static final String OLD = ".old";

  /** A checkpoint often frees several segments at once. */
  private static final int OLD_MAX = 2;

  private final Disk disk;
  private final String directory;
  private final Deque<String> old = new ArrayDeque<>();

  SegmentFiles(Disk disk, String directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** Creates the directory durably, and deletes obsolete and unfinished files. */
  void prepare() throws DiskException {
    disk.createDirectories(directory);
    int slash = directory.lastIndexOf('/');
    disk.dirSync(slash < 0 ? "" : directory.substring(0, slash));
    disk.delete(path(UNINITIALIZED));
    for (String name : disk.list(directory)) {
      if (name.endsWith(OLD)) {
        disk.delete(path(name));
      }
    }
  }

  String path(String name) {
    return directory + "/" + name;
  }

  String path(long segment) {
    return path(Segment.name(segment));
  }

  /** Ids of the segments there are, ascending. */
  List<Long> ids() throws DiskException {
    List<Long> ids = new ArrayList<>();
    for (String name : disk.list(directory)) {
      if (Segment.isName(name)) {
        ids.add(Segment.idOf(name));
      }
    }
    ids.sort(Long::compare);
    return ids;
  }

  Segment open(long id) throws DiskException {
    return new Segment(id, openFile(id));
  }

  DiskFile openFile(long id) throws DiskException {
    return disk.open(path(id));
  }

  /**
   * Creates a segment that is not part of the log yet, in the file of an old one if there is one
   * and the disk has {@code spare} bytes.
   */
  Segment createUninitialized(long id, long spare) throws DiskException {
    giveBackBelow(spare);
    if (old.isEmpty()) {
      return new Segment(id, disk.create(path(UNINITIALIZED)));
    }
    disk.rename(old.element(), path(UNINITIALIZED));
    old.remove();
    return new Segment(id, disk.open(path(UNINITIALIZED)));
  }

  /**
   * Adds the segment from {@link #createUninitialized} to the log. The rename is durable before any
   * batch in it is acknowledged; otherwise a power loss could remove that batch.
   */
  void publish(Segment segment) throws DiskException {
    disk.rename(path(UNINITIALIZED), path(segment.id()));
    disk.dirSync(directory);
  }

  /** Refuses to take the last {@code bytes} of the disk. */
  void leave(long bytes) throws DiskException {
    giveBackBelow(bytes);
    if (disk.freeSpace() < bytes) {
      throw new DiskException.Full("the log leaves the last " + bytes + " bytes to checkpoints");
    }
  }

  /**
   * Removes obsolete segments from the log. A few files are kept for reuse while the disk has
   * {@code spare} free bytes. After a full disk, {@code segments} holds the remaining ones.
   */
  void release(Deque<Long> segments, long spare) throws DiskException {
    List<String> kept = new ArrayList<>();
    while (!segments.isEmpty()) {
      String path = path(segments.element());
      if (old.size() + kept.size() < OLD_MAX && !isFreeSpaceBelow(spare)) {
        disk.rename(path, path + OLD);
        kept.add(path + OLD);
      } else {
        disk.delete(path);
      }
      segments.remove();
    }
    // Before any reuse, or a crash could restore the old name with the new contents.
    disk.dirSync(directory);
    old.addAll(kept);
    giveBackBelow(spare);
  }

  /** The number of files that are kept for reuse. */
  int reusable() {
    return old.size();
  }

  /** Deletes the file of a closed segment from {@link #createUninitialized}. */
  void deleteUninitialized() throws DiskException {
    disk.delete(path(UNINITIALIZED));
  }

  boolean isFreeSpaceBelow(long bytes) throws DiskException {
    return disk.freeSpace() < bytes;
  }

  /** Deletes the files that are kept for reuse if the disk has less than {@code spare} bytes. */
  void giveBackBelow(long spare) throws DiskException {
    if (!old.isEmpty() && disk.freeSpace() < spare) {
      while (!old.isEmpty()) {
        disk.delete(old.element());
        old.remove();
      }
    }
  }

  /** Deletes segments that are not part of the log. */
  void delete(List<Long> segments) throws DiskException {
    for (long id : segments) {
      disk.delete(path(id));
    }
    disk.dirSync(directory);
  }

  void sync() throws DiskException {
    disk.dirSync(directory);
  }
}
