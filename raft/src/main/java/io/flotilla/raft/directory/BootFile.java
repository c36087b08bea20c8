package io.flotilla.raft.directory;

import io.flotilla.base.check.Crc;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import java.nio.ByteBuffer;

/**
 * Numbers the starts of a data directory, so that peers notice a restart, and stores the last run's
 * lease promise.
 *
 * <p>Two slots in separate sectors are written alternately. A torn write leaves the other slot
 * intact, and overwriting needs no free space. On the file loop.
 */
public final class BootFile {
  static final String NAME = "boots";

  private static final int SLOT_BYTES = 4_096;
  private static final int RECORD_BYTES = 24;

  /** Sorts below every number; two unreadable slots count as no earlier start. */
  private static final Boot UNREADABLE = new Boot(-1, 0);

  private static final Boot NONE = new Boot(0, 0);

  private final Disk disk;

  /** The content of one slot. */
  private record Boot(long number, long promiseNanos) {}

  public BootFile(Disk disk) {
    this.disk = disk;
  }

  /** How long the last run's voters refused other candidates after a leader's message. */
  public long promisedNanos() throws DiskException {
    if (!disk.exists(NAME)) {
      return 0;
    }
    try (DiskFile file = disk.open(NAME)) {
      Boot first = read(file, 0);
      Boot second = read(file, 1);
      return (first.number() > second.number() ? first : second).promiseNanos();
    }
  }

  /**
   * Durably stores and returns the number of this start, larger than all earlier ones.
   *
   * @param promiseNanos the lease promise of this run
   */
  public long next(long promiseNanos) throws DiskException {
    return next(promiseNanos, 0);
  }

  /** The same, and larger than {@code used}, even if this file was lost. */
  public long next(long promiseNanos, long used) throws DiskException {
    if (!disk.exists(NAME)) {
      try (DiskFile created = disk.create(NAME)) {
        created.preallocate(2L * SLOT_BYTES);
        created.datasync();
      }
      disk.dirSync("");
    }
    try (DiskFile file = disk.open(NAME)) {
      // A crash during creation may have left the file short.
      file.preallocate(2L * SLOT_BYTES);
      long first = read(file, 0).number();
      long second = read(file, 1).number();
      long known = Math.max(first, second);
      // An unreadable slot may have held known + 1. Use known + 3, because known + 2 would
      // overwrite the intact slot.
      long number = Math.min(first, second) == UNREADABLE.number() ? known + 3 : known + 1;
      while (number <= used) {
        number += 2; // Stays in its slot.
      }
      file.write(number % 2 * SLOT_BYTES, record(new Boot(number, promiseNanos)));
      file.datasync();
      return number;
    }
  }

  private static Boot read(DiskFile file, int slot) throws DiskException {
    ByteBuffer bytes = ByteBuffer.allocate(RECORD_BYTES);
    file.read((long) slot * SLOT_BYTES, bytes);
    bytes.flip();
    if (bytes.remaining() < RECORD_BYTES) {
      return NONE;
    }
    long number = bytes.getLong();
    long crc = bytes.getLong();
    Boot boot = new Boot(number, bytes.getLong());
    boolean isWhole = boot.equals(NONE) ? crc == 0 : number > 0 && crc == crc(boot);
    return isWhole ? boot : UNREADABLE;
  }

  private static ByteBuffer record(Boot boot) {
    return ByteBuffer.allocate(RECORD_BYTES)
        .putLong(boot.number())
        .putLong(crc(boot))
        .putLong(boot.promiseNanos())
        .flip();
  }

  /** Without a promise the checksum covers only the number, as in older files. */
  private static long crc(Boot boot) {
    ByteBuffer covered = ByteBuffer.allocate(2 * Long.BYTES).putLong(boot.number());
    if (boot.promiseNanos() != 0) {
      covered.putLong(boot.promiseNanos());
    }
    return Integer.toUnsignedLong(Crc.of(covered.flip()));
  }
}
