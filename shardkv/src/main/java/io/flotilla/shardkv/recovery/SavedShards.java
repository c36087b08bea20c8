package io.flotilla.shardkv.recovery;

import io.flotilla.base.check.Crc;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.base.runtime.SealedFile;
import io.flotilla.internal.v1.BackupRows;
import io.flotilla.internal.v1.MovedRow;
import io.flotilla.internal.v1.RecoveryPlan;
import io.flotilla.shardkv.recovery.RecoveryException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/**
 * The saved shards of lost groups: pages of rows in one file, and a plan that says where each shard
 * is. The plan is written last, so rows without a plan are from a run that has changed nothing.
 *
 * <p>A page is its length and its CRC32C, 4 bytes each, and then a {@link BackupRows} message. The
 * plan is a {@link RecoveryPlan} message in a {@link SealedFile}.
 */
public final class SavedShards implements AutoCloseable {
  private static final String LOCK = "recovery.lock";
  private static final String ROWS = "recovery.rows";
  private static final String PLAN = "recovery.plan";
  private static final int HEADER_BYTES = 8;
  private static final int PAGE_BYTES_MAX = 16 << 20;

  private final String name;
  private final Disk disk;
  private final Disk.Lock lock;
  private final DiskFile rows;
  private final SealedFile planFile;
  private long end;

  /**
   * Some rows of a shard.
   *
   * @param next the offset of the page after it
   */
  public record Page(List<MovedRow> rows, long next) {}

  private SavedShards(String name, Disk disk, Disk.Lock lock) throws DiskException {
    this.name = name;
    this.disk = disk;
    this.lock = lock;
    this.rows = disk.exists(ROWS) ? disk.open(ROWS) : disk.create(ROWS);
    this.planFile = new SealedFile(disk, "", PLAN);
  }

  /** The plan that an earlier run has left in {@code directory}. Changes nothing. */
  static Optional<RecoveryPlan> planIn(SaveDirectory directory) throws IOException {
    if (!directory.exists()) {
      return Optional.empty();
    }
    Disk disk = directory.open();
    SealedFile file = new SealedFile(disk, "", PLAN);
    if (file.exists()) {
      return Optional.of(
          RecoveryPlan.parseFrom(file.read().orElseThrow(() -> damaged(directory.name(), PLAN))));
    }
    if (!disk.list("").stream()
        .allMatch(each -> each.equals(LOCK) || each.equals(ROWS) || each.startsWith(PLAN))) {
      throw new RecoveryException(
          Kind.BAD_ORDER, "%s: is not empty, and holds no recovery to resume", directory.name());
    }
    return Optional.empty();
  }

  /** Opens and locks the saved shards in {@code directory}. */
  static SavedShards open(SaveDirectory directory) throws IOException {
    Disk disk = directory.open();
    Disk.Lock lock = disk.lock(LOCK);
    try {
      // The run before may have been killed between renaming its plan and syncing the name.
      disk.dirSync("");
      return new SavedShards(directory.name(), disk, lock);
    } catch (DiskException failure) {
      lock.close();
      throw failure;
    }
  }

  /** Drops the rows of a run that wrote no plan. */
  void begin() throws DiskException {
    if (planFile.exists()) {
      throw new RecoveryException(Kind.REFUSED, "%s: another recovery has just used it", name);
    }
    rows.truncate(0);
    end = 0;
  }

  /** The offset of the next page to be appended. */
  long end() {
    return end;
  }

  void append(BackupRows page) throws DiskException {
    byte[] message = page.toByteArray();
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + message.length);
    rows.write(end, bytes.putInt(message.length).putInt(Crc.of(message)).put(message).flip());
    end += bytes.capacity();
  }

  /** Makes the rows durable, and then {@code plan}. */
  void seal(RecoveryPlan plan) throws DiskException {
    rows.datasync();
    disk.dirSync("");
    planFile.write(plan.toByteArray());
  }

  /** The page at {@code offset}. */
  public Page read(long offset) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    rows.read(offset, header);
    int length = header.getInt(0);
    if (length <= 0 || length > PAGE_BYTES_MAX) {
      throw damaged(name, ROWS);
    }
    byte[] message = new byte[length];
    rows.read(offset + HEADER_BYTES, ByteBuffer.wrap(message));
    if (Crc.of(message) != header.getInt(Integer.BYTES)) {
      throw damaged(name, ROWS);
    }
    return new Page(BackupRows.parseFrom(message).getRowsList(), offset + HEADER_BYTES + length);
  }

  /** Reads the rows between two offsets, without those of the session table. */
  public Rows rows(long start, long stop) {
    return new Rows(start, stop);
  }

  /** A cursor over saved rows. */
  public final class Rows {
    private final ArrayDeque<MovedRow> ahead = new ArrayDeque<>();
    private final long stop;
    private long offset;

    private Rows(long start, long stop) {
      this.offset = start;
      this.stop = stop;
    }

    /** The next row; empty at the end. */
    public Optional<MovedRow> next() throws IOException {
      while (ahead.isEmpty() && offset < stop) {
        Page page = read(offset);
        page.rows().stream()
            .filter(row -> row.getKind() != MovedRow.Kind.SESSION)
            .forEach(ahead::add);
        offset = page.next();
      }
      return Optional.ofNullable(ahead.poll());
    }
  }

  /** Opens a file for the lines of a {@link LossReport}. */
  ReportFile report(RecoveryListener listener) {
    return new ReportFile(name, disk, listener);
  }

  @Override
  public void close() {
    rows.close();
    lock.close();
  }

  private static RecoveryException damaged(String directory, String file) {
    return new RecoveryException(
        Kind.REFUSED, "%s/%s: is damaged; run the command with a new directory", directory, file);
  }
}
