package io.flotilla.raft.host;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Numbers the starts on a data directory, so that peers can tell a life of this node from the ones
 * before it, and remembers what the last one has promised leaders.
 *
 * <p>Two slots, in sectors of their own, written in turn: a torn write leaves the other, and a full
 * disk has room for a number that is written over. On the file loop.
 */
final class BootFile {
  static final String NAME = "boots";

  private static final int SLOT_BYTES = 4_096;
  private static final int RECORD_BYTES = 24;

  /** Less than any number; two slots that cannot be read are as good as none. */
  private static final Life UNREADABLE = new Life(-1, 0);

  private static final Life NONE = new Life(0, 0);

  private final Disk disk;

  /** What a slot says of one start. */
  private record Life(long number, long promiseNanos) {}

  BootFile(Disk disk) {
    this.disk = disk;
  }

  /** For how long voters of the last life held back once they had heard a leader. */
  long promisedNanos() throws DiskException {
    if (!disk.exists(NAME)) {
      return 0;
    }
    try (DiskFile file = disk.open(NAME)) {
      Life first = read(file, 0);
      Life second = read(file, 1);
      return (first.number() > second.number() ? first : second).promiseNanos();
    }
  }

  /**
   * The number of this start, durable: larger than all before it.
   *
   * @param promiseNanos what is promised from now on
   */
  long next(long promiseNanos) throws DiskException {
    return next(promiseNanos, 0);
  }

  /** The same, and larger than {@code used}, even if this file was lost. */
  long next(long promiseNanos, long used) throws DiskException {
    if (!disk.exists(NAME)) {
      try (DiskFile created = disk.create(NAME)) {
        created.preallocate(2L * SLOT_BYTES);
        created.datasync();
      }
      disk.dirSync("");
    }
    try (DiskFile file = disk.open(NAME)) {
      // A crash while it was made may have left it short.
      file.preallocate(2L * SLOT_BYTES);
      long first = read(file, 0).number();
      long second = read(file, 1).number();
      long known = Math.max(first, second);
      // An unreadable slot may have held the number after the known one. Three on, because its
      // successor would be written over the slot that is left.
      long number = Math.min(first, second) == UNREADABLE.number() ? known + 3 : known + 1;
      while (number <= used) {
        number += 2; // Stays in its slot.
      }
      file.write(number % 2 * SLOT_BYTES, record(new Life(number, promiseNanos)));
      file.datasync();
      return number;
    }
  }

  private static Life read(DiskFile file, int slot) throws DiskException {
    ByteBuffer bytes = ByteBuffer.allocate(RECORD_BYTES);
    file.read((long) slot * SLOT_BYTES, bytes);
    bytes.flip();
    if (bytes.remaining() < RECORD_BYTES) {
      return NONE;
    }
    long number = bytes.getLong();
    long crc = bytes.getLong();
    Life life = new Life(number, bytes.getLong());
    boolean isWhole = life.equals(NONE) ? crc == 0 : number > 0 && crc == crc(life);
    return isWhole ? life : UNREADABLE;
  }

  private static ByteBuffer record(Life life) {
    return ByteBuffer.allocate(RECORD_BYTES)
        .putLong(life.number())
        .putLong(crc(life))
        .putLong(life.promiseNanos())
        .flip();
  }

  /** Without a promise it covers the number alone, as it did before promises were remembered. */
  private static long crc(Life life) {
    ByteBuffer covered = ByteBuffer.allocate(2 * Long.BYTES).putLong(life.number());
    if (life.promiseNanos() != 0) {
      covered.putLong(life.promiseNanos());
    }
    CRC32C crc = new CRC32C();
    crc.update(covered.flip());
    return crc.getValue();
  }
}
