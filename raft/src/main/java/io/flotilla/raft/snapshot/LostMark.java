package io.flotilla.raft.snapshot;

import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.raft.LogPosition;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A file that records that a state machine's checkpoint was discarded, with the last position the
 * replica had acknowledged. It is durable before the checkpoint is deleted, and removed when the
 * data is recovered. On the file loop.
 *
 * <p>Format: term and index of the position, CRC32C of both; big-endian.
 */
public final class LostMark {
  private static final String NAME = "lost";
  private static final String DRAFT = "lost.tmp";
  private static final int BYTES = 8 + 8 + 4;

  /**
   * An unreachable position: after an unreadable mark, only a newly elected leader ends the loss.
   */
  private static final long NOWHERE = Long.MAX_VALUE / 2;

  private final Disk disk;
  private final String directory;

  /** A mark in {@code directory}, which must exist. */
  public LostMark(Disk disk, String directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** The recorded position. An unreadable mark means that everything may be lost. */
  public Optional<LogPosition> read() throws DiskException {
    String path = directory + "/" + NAME;
    if (!disk.exists(path)) {
      return Optional.empty();
    }
    try (DiskFile file = disk.open(path)) {
      ByteBuffer bytes = ByteBuffer.allocate(BYTES);
      file.read(0, bytes);
      bytes.flip();
      boolean isWhole = bytes.remaining() == BYTES && bytes.getInt(16) == crc(bytes);
      return Optional.of(
          isWhole
              ? new LogPosition(bytes.getLong(), bytes.getLong())
              : new LogPosition(NOWHERE, NOWHERE));
    }
  }

  /** Records {@code promised}; a higher term or index of an earlier mark is kept. */
  public void write(LogPosition promised) throws DiskException {
    LogPosition before = read().orElse(LogPosition.ZERO);
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putLong(Math.max(before.term(), promised.term()));
    bytes.putLong(Math.max(before.index(), promised.index()));
    bytes.putInt(crc(bytes)).flip();
    disk.delete(directory + "/" + DRAFT);
    try (DiskFile file = disk.create(directory + "/" + DRAFT)) {
      file.write(0, bytes);
      file.datasync();
    }
    disk.rename(directory + "/" + DRAFT, directory + "/" + NAME);
    disk.dirSync(directory);
  }

  /** Removes the mark after the data is recovered. */
  public void delete() throws DiskException {
    disk.delete(directory + "/" + NAME);
    disk.dirSync(directory);
  }

  private static int crc(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, BYTES - 4));
    return (int) crc.getValue();
  }
}
