package io.flotilla.shardkv.store.table;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;

/** Reads files so that only a repeated error of the disk is a sign of damage. On the file loop. */
public final class BadSectors {
  private BadSectors() {}

  /** A use of an open file, which may be repeated. */
  public interface Read<T> {
    T from(DiskFile file) throws DiskException, StoreDamage;
  }

  /** Opens the file at {@code path} for {@code read}. */
  public static <T> T read(Disk disk, String path, Read<T> read) throws DiskException, StoreDamage {
    try {
      return once(disk, path, read);
    } catch (DiskException.Unreadable first) {
      try {
        return once(disk, path, read);
      } catch (DiskException.Unreadable second) {
        throw new StoreDamage(path, "unreadable", second);
      }
    }
  }

  /** Reads {@code length} bytes from {@code position}, or fewer at the end of the file. */
  public static ByteBuffer read(Disk disk, String path, long position, int length)
      throws DiskException, StoreDamage {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    read(disk, path, file -> file.read(position, bytes.clear()));
    return bytes.flip();
  }

  private static <T> T once(Disk disk, String path, Read<T> read)
      throws DiskException, StoreDamage {
    try (DiskFile file = disk.open(path)) {
      return read.from(file);
    }
  }
}
