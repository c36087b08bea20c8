package io.flotilla.raft.rollback;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.check.Check;
import io.flotilla.base.check.Crc;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.internal.v1.HistoryRecord;
import io.flotilla.internal.v1.StampRecord;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The file {@code history}: two slots, each a length, a CRC32C and a {@link HistoryRecord}.
 *
 * <p>Writes go to one slot until it is synced, then to the other. A killed process keeps its last
 * write, and a power loss keeps at least the last synced one. Writing in place needs no directory
 * sync, which would delay the log. On the file loop.
 */
public final class DirectoryHistoryFile {
  /** Its name in the data directory. */
  public static final String NAME = "history";

  private static final int SLOT_BYTES = 16 << 10;
  private static final int HEAD_BYTES = 2 * Integer.BYTES;
  private static final HistoryRecord EMPTY = HistoryRecord.getDefaultInstance();

  private final Disk disk;
  private final HistoryRecord found;
  private long sequence;
  private int slot;
  private boolean isAllocated;

  private DirectoryHistoryFile(Disk disk, HistoryRecord found, int slot) {
    this.disk = disk;
    this.found = found;
    this.sequence = found.getSequence();
    this.slot = slot;
  }

  /** Reads the file. A missing or damaged one is an empty history. */
  public static DirectoryHistoryFile read(Disk disk) throws DiskException {
    if (!disk.exists(NAME)) {
      return new DirectoryHistoryFile(disk, EMPTY, 0);
    }
    try (DiskFile file = disk.open(NAME)) {
      // The newer slot may be only in the page cache, and the older one is overwritten next.
      file.datasync();
      HistoryRecord first = readSlot(file, 0);
      HistoryRecord second = readSlot(file, 1);
      return first.getSequence() > second.getSequence()
          ? new DirectoryHistoryFile(disk, first, 1)
          : new DirectoryHistoryFile(disk, second, 0);
    }
  }

  /** The line for the operator, if an earlier start found that the directory is an older copy. */
  public Optional<String> refusal() {
    return Optional.of(found.getRollback())
        .filter(evidence -> !evidence.isEmpty())
        .map(RollbackGuard::refusal);
  }

  /** The highest number of a start that was read; 0 if there is none. */
  public long lastStart() {
    return found.getStartsList().stream().mapToLong(StampRecord::getStart).max().orElse(0);
  }

  /** What was read. Any loop. */
  HistoryRecord found() {
    return found;
  }

  void write(HistoryRecord record, boolean sync) throws DiskException {
    byte[] body = record.toBuilder().setSequence(++sequence).build().toByteArray();
    Check.that(HEAD_BYTES + body.length <= SLOT_BYTES, "history of %d bytes", body.length);
    ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + body.length);
    bytes.putInt(body.length).putInt(Crc.of(body)).put(body).flip();
    try (DiskFile file = disk.exists(NAME) ? disk.open(NAME) : disk.create(NAME)) {
      if (!isAllocated) {
        file.preallocate(2L * SLOT_BYTES);
        disk.dirSync("");
        isAllocated = true;
      }
      file.write((long) slot * SLOT_BYTES, bytes);
      if (sync) {
        file.datasync();
        slot = 1 - slot;
      }
    }
  }

  private static HistoryRecord readSlot(DiskFile file, int slot) throws DiskException {
    ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES);
    file.read((long) slot * SLOT_BYTES, bytes);
    int length = bytes.getInt(0);
    if (length < 0 || length > SLOT_BYTES - HEAD_BYTES) {
      return EMPTY;
    }
    ByteBuffer body = bytes.slice(HEAD_BYTES, length);
    try {
      return bytes.getInt(Integer.BYTES) == Crc.of(body) ? HistoryRecord.parseFrom(body) : EMPTY;
    } catch (InvalidProtocolBufferException malformed) {
      return EMPTY;
    }
  }
}
