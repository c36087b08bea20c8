package io.flotilla.shardkv.store.table;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Compares a table and then its values file with their checksums, piece by piece. Not thread-safe.
 */
public final class TableCheck {
  private static final int PIECE_BYTES = 256 << 10;

  private final String directory;
  private final TableEntry entry;
  private final TableChecksum table = new TableChecksum();
  private final CRC32C values = new CRC32C();
  private long position;

  public TableCheck(String directory, TableEntry entry) {
    this.directory = directory;
    this.entry = entry;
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
    long left = (isInTable() ? entry.tableBytes() : entry.bytes()) - position;
    ByteBuffer piece = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, left));
    try (DiskFile file = disk.open(path())) {
      BadSectors.read(path(), file, isInTable() ? position : position - entry.tableBytes(), piece);
    }
    if (!piece.flip().hasRemaining()) {
      throw new StoreDamage(path(), "ends early");
    }
    int length = piece.remaining();
    take(piece);
    return length;
  }

  /** Takes the next bytes, which all belong to one of the two files. */
  public void take(ByteBuffer piece) throws StoreDamage {
    String path = path();
    boolean isTable = isInTable();
    position += piece.remaining();
    boolean isWhole;
    if (isTable) {
      table.update(piece);
      isWhole = isInTable() || table.value() == entry.tableCrc();
    } else {
      values.update(piece);
      isWhole = !isDone() || (int) values.getValue() == entry.valuesCrc();
    }
    if (!isWhole) {
      throw new StoreDamage(path, "checksum");
    }
  }

  private boolean isInTable() {
    return position < entry.tableBytes();
  }

  private String path() {
    return directory + "/" + (isInTable() ? entry.tableName() : entry.valuesName());
  }
}
