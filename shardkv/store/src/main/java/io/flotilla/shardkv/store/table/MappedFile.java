package io.flotilla.shardkv.store.table;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.base.runtime.MappedReads;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** A finished file in memory. Any failure to read it is a sign of damage. Any loop. */
record MappedFile(String path, ByteBuffer bytes) {
  /** Maps a file without reading it. On a file loop. */
  static MappedFile open(Disk disk, String path, long length) throws DiskException, StoreDamage {
    if (!disk.exists(path)) {
      throw new StoreDamage(path, "missing");
    }
    try (DiskFile file = disk.open(path)) {
      if (file.size() != length) {
        throw new StoreDamage(path, "holds " + file.size() + " bytes, not " + length);
      }
      return new MappedFile(path, file.map());
    } catch (DiskException.Unreadable failure) {
      throw new StoreDamage(path, "unreadable", failure);
    }
  }

  int length() {
    return bytes.capacity();
  }

  /** A copy, because a checksum over an unreadable page would kill the JVM. */
  byte[] copy(int offset, int length) throws StoreDamage {
    if (offset < 0 || length < 0 || length > length() - offset) {
      throw damage("a range lies outside the file");
    }
    byte[] copy = new byte[length];
    guarded(() -> bytes.get(offset, copy));
    return copy;
  }

  /**
   * MapDB throws arbitrary exceptions or AssertionError on corrupt data, and an unreadable page
   * causes InternalError.
   */
  <T> T guarded(Supplier<T> read) throws StoreDamage {
    try {
      return MappedReads.call(read);
    } catch (Exception | AssertionError | InternalError e) {
      throw new StoreDamage(path, "unreadable", e);
    }
  }

  StoreDamage damage(String sign) {
    return new StoreDamage(path, sign);
  }
}
