package io.flotilla.shardkv.store.table;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;

/** Distinguishes a bad sector from a transient failure by reading twice. On the file loop. */
public final class BadSectors {
  private BadSectors() {}

  /** Fills all of {@code target} from {@code position} of the file at {@code path}. */
  public static void read(String path, DiskFile file, long position, ByteBuffer target)
      throws StoreDamage {
    try {
      file.read(position, target.clear());
    } catch (DiskException first) {
      try {
        file.read(position, target.clear());
      } catch (DiskException second) {
        throw new StoreDamage(path, "unreadable", second);
      }
    }
  }
}
