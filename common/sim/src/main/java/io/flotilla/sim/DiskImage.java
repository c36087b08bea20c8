package io.flotilla.sim;

import java.util.SortedMap;
import java.util.TreeMap;

/** All files of a {@link SimDisk} at one moment, as a snapshot of a file system keeps them. */
public final class DiskImage {
  private final SortedMap<String, SimInode> inodes = new TreeMap<>();

  DiskImage(SimNamespace names) {
    names.all().forEach((path, inode) -> inodes.put(path, inode.durableCopy()));
  }

  void copyTo(SimNamespace names) {
    inodes.forEach((path, inode) -> {
      names.add(path, inode.durableCopy());
      names.sync(SimNamespace.parent(path));
    });
  }
}
