package io.flotilla.shardkv.store.table;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Compares a table or a values file with its checksum, piece by piece. Not thread-safe. */
public final class FileCheck {
  private static final int PIECE_BYTES = 256 << 10;

  private final String path;
  private final FileEntry entry;
  private final TableChecksum table = new TableChecksum();
  private final CRC32C values = new CRC32C();
  private long position;

  public FileCheck(String directory, FileEntry entry) {
    this.path = directory + "/" + entry.name();
    this.entry = entry;
  }

  /** Reads a whole file, and compares it with its entry. On a file loop. */
  public static void verify(Disk disk, String directory, FileEntry entry)
      throws DiskException, StoreDamage {
    FileCheck check = new FileCheck(directory, entry);
    if (!disk.exists(check.path)) {
      throw new StoreDamage(check.path, "missing");
    }
    long length = BadSectors.read(disk, check.path, DiskFile::size);
    if (length != entry.bytes()) {
      throw new StoreDamage(check.path, "holds " + length + " bytes, not " + entry.bytes());
    }
    while (!check.isDone()) {
      check.readPiece(disk);
    }
  }

  /** Whether {@link #verify} finds nothing. */
  public static boolean isIntact(Disk disk, String directory, FileEntry entry)
      throws DiskException {
    try {
      verify(disk, directory, entry);
      return true;
    } catch (StoreDamage damage) {
      return false;
    }
  }

  /** How many bytes it has taken. */
  public long position() {
    return position;
  }

  public boolean isDone() {
    return position == entry.bytes();
  }

  /**
   * Reads the next piece and returns its length. It uses ordinary reads, because a checksum over an
   * unreadable page of a mapping would kill the JVM with SIGBUS. On the file loop.
   */
  public int readPiece(Disk disk) throws DiskException, StoreDamage {
    if (!disk.exists(path)) {
      throw new StoreDamage(path, "missing");
    }
    ByteBuffer piece =
        BadSectors.read(
            disk, path, position, (int) Math.min(PIECE_BYTES, entry.bytes() - position));
    if (!piece.hasRemaining()) {
      throw new StoreDamage(path, "ends early");
    }
    int length = piece.remaining();
    take(piece);
    return length;
  }

  /** Takes the next bytes. */
  public void take(ByteBuffer piece) throws StoreDamage {
    position += piece.remaining();
    if (entry.isTable()) {
      table.update(piece);
    } else {
      values.update(piece);
    }
    if (isDone() && (entry.isTable() ? table.value() : (int) values.getValue()) != entry.crc()) {
      throw new StoreDamage(path, "checksum");
    }
  }
}
