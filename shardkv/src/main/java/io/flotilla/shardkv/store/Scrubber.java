package io.flotilla.shardkv.store;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.BadSectors;
import io.flotilla.shardkv.store.table.TableChecksum;
import io.flotilla.shardkv.store.table.TableEntry;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * Rereads the files of a store, one table at a time. Corruption in rows that no client reads would
 * otherwise be found only when the other replicas are gone. Runs on the group's loop, and reads on
 * the file loop.
 */
final class Scrubber {
  /** Between two tables: a gigabyte takes about twenty minutes. */
  private static final long PAUSE_NANOS = 60_000_000_000L;

  private static final int PIECE_BYTES = 256 << 10;

  /** The replicas of a node scrub at the same time. Without rests they would slow its clients. */
  private static final long REST_NANOS = 50_000_000L;

  private final StoreSeams seams;
  private final CheckpointDirectory directory;
  private final Supplier<Checkpoint> newest;
  private final Consumer<StoreDamage> onDamage;
  private long lastNumber;

  Scrubber(
      StoreSeams seams,
      CheckpointDirectory directory,
      Supplier<Checkpoint> newest,
      Consumer<StoreDamage> onDamage) {
    this.seams = seams;
    this.directory = directory;
    this.newest = newest;
    this.onDamage = onDamage;
  }

  /** Reads the next table after a while, and so on until the store is damaged or closed. */
  void start() {
    seams.loop().schedule(PAUSE_NANOS, this::scrubNext);
  }

  private void scrubNext() {
    Checkpoint checkpoint = newest.get();
    Optional<TableEntry> next =
        checkpoint.manifest().tables().stream()
            .filter(table -> table.number() > lastNumber)
            .min(Comparator.comparingLong(TableEntry::number));
    lastNumber = next.map(TableEntry::number).orElse(0L);
    if (next.isEmpty()) {
      start();
      return;
    }
    seams.fileLoop().execute(new Pass(next.get())::run);
  }

  /** One table and its values file being read, as if they were one. On the file loop. */
  private final class Pass {
    private final TableEntry entry;
    private final TableChecksum table = new TableChecksum();
    private final CRC32C values = new CRC32C();
    private long position;

    Pass(TableEntry entry) {
      this.entry = entry;
    }

    void run() {
      if (directory.isClosed()) {
        return;
      }
      boolean isOver = true;
      try {
        // A table that was replaced meanwhile is left, so that its space returns at once.
        isOver = !directory.current().manifest().tables().contains(entry) || readPiece();
      } catch (DiskException failure) {
        // The file could not be opened, perhaps for lack of descriptors. That is no damage.
        seams.meter().count("flotilla_store_scrub_failures_total", 1);
      } catch (StoreDamage damage) {
        seams.loop().execute(() -> onDamage.accept(damage));
        return;
      }
      if (isOver) {
        seams.loop().execute(Scrubber.this::start);
      } else {
        seams.fileLoop().schedule(REST_NANOS, this::run);
      }
    }

    /** Returns whether this was the last piece. */
    private boolean readPiece() throws DiskException, StoreDamage {
      boolean isTable = position < entry.tableBytes();
      String name = directory.path() + "/" + (isTable ? entry.tableName() : entry.valuesName());
      long left = (isTable ? entry.tableBytes() : entry.bytes()) - position;
      ByteBuffer piece = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, left));
      try (DiskFile file = seams.disk().open(name)) {
        BadSectors.read(name, file, isTable ? position : position - entry.tableBytes(), piece);
      }
      piece.flip();
      position += piece.remaining();
      boolean isWhole = piece.hasRemaining();
      if (isTable) {
        table.update(piece);
        isWhole &= position < entry.tableBytes() || table.value() == entry.tableCrc();
      } else {
        values.update(piece);
        isWhole &= position < entry.bytes() || (int) values.getValue() == entry.valuesCrc();
      }
      if (!isWhole) {
        throw new StoreDamage(name, "checksum");
      }
      return position == entry.bytes();
    }
  }
}
