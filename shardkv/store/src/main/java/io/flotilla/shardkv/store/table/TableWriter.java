package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.MappedReads;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.TableRecord.Place;
import io.flotilla.shardkv.store.walk.EntryView;
import io.flotilla.shardkv.store.walk.Slot;
import io.flotilla.shardkv.store.walk.StoredRow;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Predicate;
import org.mapdb.SortedTableMap;

/**
 * Builds one table and, from its first large value on, the values file beside it. Rows come in
 * order of their keys. On the file loop.
 */
public final class TableWriter implements AutoCloseable {

  /** A table that compresses very well ends early, which bounds its filter and its sweep. */
  private static final int UNPACKED_TIMES_MAX = 4;

  /** Each key takes 8 bytes of heap until the table's filter is built. */
  private static final int KEYS_MAX = 1 << 19;

  private final String directory;
  private final long number;
  private final TableCache cache;
  private final AppendFile table;
  private final TableVolume volume;
  private final SortedTableMap.Sink<byte[], ByteBuffer> sink;
  private final BlockSink blocks;
  private final ByteBuffer encoded = ByteBuffer.allocate(Block.BYTES);
  private byte[] plainKey = {};
  private ByteString start = ByteString.EMPTY;
  private long storedBytes;
  private long unpackedBytes;
  private final ValuesSink values;
  private final FilterBuilder keys = new FilterBuilder();
  private long size;

  public TableWriter(Disk disk, String directory, long number, TableFormat format, TableCache cache)
      throws DiskException {
    this.directory = directory;
    this.number = number;
    this.values = new ValuesSink(disk, directory, number, format);
    this.cache = cache;

    this.table = AppendFile.create(disk, directory + "/" + FileEntry.tableName(number));
    this.volume = new TableVolume(table);
    this.sink =
        SortedTableMap.create(volume, BytesSerializer.BYTES, new ValueSerializer())
            .pageSize(TableFile.PAGE_BYTES)
            // MapDB serializes a full node at once, so the next block may reuse the buffer.
            .nodeSize(1)
            .createFromSink();
    this.blocks = new BlockSink(this::store, format);
  }

  /** Whether the table should end, if its files are to have at most about {@code bytesMax}. */
  public boolean isFull(long bytesMax) {
    // A smaller table would take a whole page too. The last block should still fit into it.
    long pagesBytes = Math.max(bytesMax, TableFile.PAGE_BYTES);
    return storedBytes + Block.BYTES_MAX >= pagesBytes
        || size >= KEYS_MAX
        || unpackedBytes >= UNPACKED_TIMES_MAX * pagesBytes
        || values.writtenBytes() >= bytesMax;
  }

  /**
   * Adds the entry of the next key, and returns how many bytes of its value that has written.
   *
   * @param row empty for the marker of a removed key
   * @param staying the files whose large values the table may refer to
   */
  public int put(byte[] key, Optional<StoredRow> row, Predicate<FileEntry> staying)
      throws DiskException, StoreDamage {
    if (row.isEmpty()) {
      put(key, TableRecord.REMOVAL);
      return 0;
    }
    if (mayStay(row, staying)) {
      Place place = values.refer(LargeValue.of(row).orElseThrow());
      put(key, new TableRecord(Slot.of(row.get().row()), Optional.of(place)));
      return 0;
    }
    Row whole = row.get().whole();
    boolean isLarge = whole.value().size() > TableRecord.INLINE_BYTES_MAX;
    Optional<Place> place = isLarge ? Optional.of(values.append(whole.value())) : Optional.empty();
    put(key, new TableRecord(Slot.of(whole), place));
    unpackedBytes += whole.value().size();
    return whole.value().size();
  }

  /**
   * Does what {@link #put} does for a {@linkplain EntryView#isPlain plain} row, without making
   * objects for it.
   *
   * @param prefix the table key of the empty key in the row's namespace and kind
   */
  public void copy(byte[] prefix, EntryView plain) throws DiskException {
    int keyBytes = prefix.length + plain.keyBytes();
    if (plainKey.length < keyBytes) {
      plainKey = new byte[2 * keyBytes];
    }
    System.arraycopy(prefix, 0, plainKey, 0, prefix.length);
    plain.copyKey(plainKey, prefix.length);
    append(plainKey, keyBytes, TableRecord.encodePlain(plain, encoded));
    unpackedBytes += plain.valueBytes();
  }

  /** Whether a new table would leave the row's value where it is. */
  public static boolean mayStay(Optional<StoredRow> row, Predicate<FileEntry> staying) {
    Optional<LargeValue> large = LargeValue.of(row);
    // SAFETY shared-values-are-packed: a table with blocks would misread the others
    if (large.isEmpty() || !large.get().isPacked()) {
      return false;
    }
    return staying.test(large.get().entry());
  }

  private void put(byte[] key, TableRecord record) throws DiskException {
    append(key, key.length, record.encode(encoded));
  }

  private void append(byte[] key, int keyBytes, ByteBuffer record) throws DiskException {
    keys.add(key, keyBytes);
    if (size++ == 0) {
      start = ByteString.copyFrom(key, 0, keyBytes);
    }
    unpackedBytes += keyBytes;
    try {
      blocks.put(key, keyBytes, record);
    } catch (UncheckedIOException e) {
      throw unwrapped(e);
    }
  }

  /** Syncs both files, but not their directory. */
  public TableFile finish() throws DiskException, StoreDamage {
    values.finish();
    byte[] filterBytes = BlockRecords.withChecksum(keys.build().encode());
    volume.trailer(filterBytes);
    try {
      blocks.finish();
      MappedReads.call(sink::create);
    } catch (InternalError e) {
      throw new DiskException.Broken("cannot read back " + FileEntry.tableName(number), e);
    } catch (UncheckedIOException e) {
      throw unwrapped(e);
    }
    FileEntry file = new FileEntry(true, number, volume.length(), volume.crc());
    return TableFile.of(
        new TableEntry(
            file, filterBytes.length, size, /* hasBlocks= */ true, start, values.shares()),
        new MappedFile(directory + "/" + file.name(), volume.bytes()),
        values.files(),
        cache);
  }

  @Override
  public void close() {
    table.close();
    values.close();
  }

  private void store(byte[] key, ByteBuffer value) {
    storedBytes += key.length + value.remaining();
    sink.put(key, value);
  }

  /** MapDB lets only unchecked exceptions through; {@link TableVolume} wraps ours and no others. */
  private static DiskException unwrapped(UncheckedIOException e) {
    if (e.getCause() instanceof DiskException failure) {
      return failure;
    }
    throw e;
  }
}
