package io.flotilla.raft.snapshot;

import io.flotilla.base.check.Crc;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.WholeFile;
import io.flotilla.raft.LogPosition;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A file that records that a state machine's checkpoint was given up, with the last position the
 * replica had acknowledged. It is durable before the checkpoint is set aside, and removed when the
 * data is recovered. On the file loop.
 *
 * <p>Format: term and index of the position, CRC32C of both; big-endian.
 */
public final class LostMark {
  private static final int CRC_AT = 8 + 8;
  private static final int BYTES = CRC_AT + 4;

  /**
   * An unreachable position: after an unreadable mark, only a newly elected leader ends the loss.
   */
  private static final long NOWHERE = Long.MAX_VALUE / 2;

  private final WholeFile file;

  /** A mark in {@code directory}, which must exist. */
  public LostMark(Disk disk, String directory) {
    this.file = new WholeFile(disk, directory, "lost", ".tmp");
  }

  /** The recorded position. An unreadable mark means that everything may be lost. */
  public Optional<LogPosition> read() throws DiskException {
    return file.read(BYTES).map(LostMark::decode);
  }

  /** Records {@code promised}; a higher term or index of an earlier mark is kept. */
  public void write(LogPosition promised) throws DiskException {
    LogPosition before = read().orElse(LogPosition.ZERO);
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putLong(Math.max(before.term(), promised.term()));
    bytes.putLong(Math.max(before.index(), promised.index()));
    file.write(bytes.putInt(Crc.of(bytes, 0, CRC_AT)).flip());
  }

  /** Removes the mark after the data is recovered. */
  public void delete() throws DiskException {
    file.delete();
  }

  private static LogPosition decode(ByteBuffer bytes) {
    return bytes.remaining() == BYTES && bytes.getInt(CRC_AT) == Crc.of(bytes, 0, CRC_AT)
        ? new LogPosition(bytes.getLong(), bytes.getLong())
        : new LogPosition(NOWHERE, NOWHERE);
  }
}
