package io.flotilla.raft.directory;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.raft.wal.WalConfig;
import java.nio.ByteBuffer;

/**
 * Files that hold space for starts and elections on a full disk. Both write a few blocks, and a
 * copy-on-write file system needs free space even to overwrite one. There are several files, so
 * that several starts find one. Blocks; on a disk loop.
 */
public final class Ballast {
  private static final String DIRECTORY = "ballast";
  private static final int FILES = 8;
  private static final int FILE_BYTES_MIN = 8 << 10;
  private static final int FILE_BYTES_MAX = 2 << 20;

  private final Disk disk;
  private final int fileBytes;
  private final long spareBytes;
  private boolean hasServedLog;

  /** A step of a start that can be repeated after it met a full disk. */
  public interface Step<T, E extends Exception> {
    T run() throws DiskException, E;
  }

  /** Together the files take a quarter of the space that the log leaves free. */
  public Ballast(Disk disk, WalConfig log) {
    this.disk = disk;
    this.spareBytes = log.spareBytes();
    this.fileBytes =
        (int) Math.max(FILE_BYTES_MIN, Math.min(FILE_BYTES_MAX, spareBytes / 4 / FILES));
  }

  /** Runs {@code step}, and deletes files until it has the space that it needs or none is left. */
  public <T, E extends Exception> T runWithSpace(Step<T, E> step) throws DiskException, E {
    while (true) {
      try {
        return step.run();
      } catch (DiskException.Full full) {
        if (!releaseOne()) {
          throw full;
        }
      }
    }
  }

  /**
   * Deletes a file for an election, and returns whether it did. Half of the files remain for later
   * starts, except that the first election after a start always gets one.
   */
  public boolean releaseForLog() throws DiskException {
    boolean mayRelease = !hasServedLog || disk.exists(path(FILES / 2 + 1));
    hasServedLog = true;
    return mayRelease && releaseOne();
  }

  /** Replaces the files that elections have taken, if the disk has plenty of space. */
  public void refillAfterElections() throws DiskException {
    if (hasServedLog) {
      refill();
      hasServedLog = !disk.exists(path(FILES));
    }
  }

  /** Writes the files that are missing, while the disk has plenty of space. */
  public void refill() throws DiskException {
    try {
      for (int number = 1;
          number <= FILES && disk.freeSpace() > 2 * spareBytes + fileBytes;
          number++) {
        write(number);
      }
    } catch (DiskException.Full full) {
      // The next start tries again.
    }
  }

  private boolean releaseOne() throws DiskException {
    for (int number = FILES; number >= 1; number--) {
      if (disk.exists(path(number))) {
        disk.delete(path(number));
        disk.dirSync(DIRECTORY);
        return true;
      }
    }
    return false;
  }

  private void write(int number) throws DiskException {
    disk.createDirectories(DIRECTORY);
    String path = path(number);
    try (DiskFile file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
      if (file.size() < fileBytes) {
        file.write(0, noise(number));
        file.datasync();
        disk.dirSync(DIRECTORY);
      }
    }
  }

  /** Zeros would take no space on a file system that compresses. Marsaglia's xorshift. */
  private ByteBuffer noise(long seed) {
    long[] words = new long[(fileBytes + Long.BYTES - 1) / Long.BYTES];
    long state = seed;
    for (int at = 0; at < words.length; at++) {
      state ^= state << 13;
      state ^= state >>> 7;
      state ^= state << 17;
      words[at] = state;
    }
    ByteBuffer bytes = ByteBuffer.allocate(words.length * Long.BYTES);
    bytes.asLongBuffer().put(words);
    return bytes;
  }

  private static String path(int number) {
    return DIRECTORY + "/" + number;
  }
}
