package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.base.runtime.MappedReads;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.TableRecord.LargeValue;
import io.flotilla.shardkv.store.walk.StoredRow;
import io.flotilla.shardkv.store.walk.StoredRow.FiledValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.mapdb.SortedTableMap;

/**
 * An immutable sorted table and its file of large values, memory-mapped. Any MapDB exception or
 * checksum mismatch counts as damage. Any loop.
 */
public final class TableFile {
  /** MapDB writes whole pages of this size. */
  public static final int PAGE_BYTES = 64 << 10;

  private static final int PIECE_BYTES = 256 << 10;

  private final String directory;
  private final TableEntry entry;
  private final ByteBuffer table;
  private final ByteBuffer values;
  private final SortedTableMap<byte[], byte[]> map;
  private final KeyFilter filter;
  private final TableSearch search;
  private final byte[] firstKey;

  /** A file that was just built. */
  TableFile(
      String directory,
      TableEntry entry,
      ByteBuffer table,
      ByteBuffer values,
      SortedTableMap<byte[], byte[]> map,
      KeyFilter filter)
      throws StoreDamage {
    this.directory = directory;
    this.entry = entry;
    this.table = table;
    this.values = values;
    this.map = map;
    this.filter = filter;
    this.firstKey = guarded(map::firstKey2);
    int pages = (table.capacity() - entry.filterBytes()) / PAGE_BYTES;
    this.search = guarded(() -> new TableSearch(table, pages));
  }

  /** Verifies and opens the files of a manifest entry. On a file loop. */
  public static TableFile open(Disk disk, String directory, TableEntry entry)
      throws DiskException, StoreDamage {
    String tablePath = directory + "/" + entry.tableName();
    TableChecksum checksum = new TableChecksum();
    ByteBuffer table = map(disk, tablePath, entry.tableBytes(), checksum::update);
    if (checksum.value() != entry.tableCrc()) {
      throw new StoreDamage(tablePath, "checksum");
    }
    ByteBuffer values = ByteBuffer.allocate(0);
    if (entry.hasValues()) {
      String valuesPath = directory + "/" + entry.valuesName();
      CRC32C crc = new CRC32C();
      values = map(disk, valuesPath, entry.valuesBytes(), crc::update);
      if ((int) crc.getValue() != entry.valuesCrc()) {
        throw new StoreDamage(valuesPath, "checksum");
      }
    }
    SortedTableMap<byte[], byte[]> map =
        guarded(
            () -> tablePath,
            () ->
                SortedTableMap.open(
                    new BufferVolume(table), BytesSerializer.BYTES, BytesSerializer.BYTES));
    long keys = guarded(() -> tablePath, map::sizeLong);
    if (keys != entry.keys()) {
      throw new StoreDamage(tablePath, "knows " + keys + " keys, not " + entry.keys());
    }
    return new TableFile(directory, entry, table, values, map, filter(tablePath, table, entry));
  }

  private static KeyFilter filter(String path, ByteBuffer table, TableEntry entry)
      throws StoreDamage {
    byte[] bytes = new byte[entry.filterBytes()];
    guarded(() -> path, () -> table.get(table.capacity() - bytes.length, bytes));
    try {
      return KeyFilter.decode(bytes);
    } catch (IOException | RuntimeException e) {
      throw new StoreDamage(path, "unreadable filter", e);
    }
  }

  public TableEntry entry() {
    return entry;
  }

  public byte[] firstKey() {
    return firstKey;
  }

  /**
   * Copies bytes at {@code offset} of the table followed by its values file; stops at a file's end.
   */
  public ByteString copy(long offset, int maxBytes) throws StoreDamage {
    boolean isTable = offset < table.capacity();
    ByteBuffer file = isTable ? table : values;
    int start = (int) (isTable ? offset : offset - table.capacity());
    ByteBuffer piece = file.slice(start, Math.min(maxBytes, file.capacity() - start));
    return guarded(isTable ? this::tablePath : this::valuesPath, () -> ByteString.copyFrom(piece));
  }

  /** Whether the table may have a key with this {@link KeyFilter#fingerprint}. Reads no files. */
  public boolean mayContain(long fingerprint) {
    return filter.mayContain(fingerprint);
  }

  /** The record of a key with this {@link KeyFilter#fingerprint}, for {@link #row}. */
  public Optional<byte[]> find(byte[] key, long fingerprint) throws StoreDamage {
    return mayContain(fingerprint) ? guarded(() -> search.find(key)) : Optional.empty();
  }

  /** Walks all pairs. */
  public Iterator<Map.Entry<byte[], byte[]>> walkAll() throws StoreDamage {
    // A shard number is not negative, so every key sorts before this one.
    return walk(firstKey, new byte[] {(byte) 0xff});
  }

  /** Walks the pairs from {@code from} on that lie before {@code to}. */
  public Iterator<Map.Entry<byte[], byte[]>> walk(byte[] from, byte[] to) throws StoreDamage {
    return guarded(() -> map.entryIterator(from, true, to, false));
  }

  /**
   * Walks the same pairs in descending order, with one lookup for each. The bounded descending
   * iterator of MapDB 3.1.0 returns its first node twice.
   */
  public Iterator<Map.Entry<byte[], byte[]>> walkBack(byte[] from, byte[] to) throws StoreDamage {
    return guarded(
        () ->
            Stream.iterate(
                    map.lowerEntry(to),
                    pair -> pair != null && Arrays.compareUnsigned(pair.getKey(), from) >= 0,
                    pair -> map.lowerEntry(pair.getKey()))
                .iterator());
  }

  /** The next pairs of such a walk, at most {@code max}; none at the end. */
  public List<Map.Entry<byte[], byte[]>> next(Iterator<Map.Entry<byte[], byte[]>> walk, int max)
      throws StoreDamage {
    return guarded(
        () -> {
          List<Map.Entry<byte[], byte[]>> pairs = new ArrayList<>(max);
          while (pairs.size() < max && walk.hasNext()) {
            pairs.add(walk.next());
          }
          return pairs;
        });
  }

  /** Decodes a pair's row; empty for a removal marker. */
  public Optional<StoredRow> row(byte[] key, byte[] bytes) throws StoreDamage {
    TableRecord record =
        TableRecord.decode(key, bytes)
            .orElseThrow(() -> new StoreDamage(tablePath(), "checksum of a row"));
    Optional<FiledValue> elsewhere = record.large().map(place -> new LazyValue(this, place));
    return record.slot().row().map(row -> new StoredRow(row, elsewhere));
  }

  private record LazyValue(TableFile table, LargeValue place) implements FiledValue {
    @Override
    public int length() {
      return place.length();
    }

    @Override
    public ByteString read() throws StoreDamage {
      return table.fetch(place);
    }
  }

  /** Reads a large value. */
  private ByteString fetch(LargeValue large) throws StoreDamage {
    byte[] value = new byte[large.length()];
    guarded(this::valuesPath, () -> values.get((int) large.offset(), value));
    CRC32C crc = new CRC32C();
    crc.update(value, 0, value.length);
    if ((int) crc.getValue() != large.crc()) {
      throw new StoreDamage(valuesPath(), "checksum of a value");
    }
    return UnsafeByteOperations.unsafeWrap(value);
  }

  private String valuesPath() {
    return directory + "/" + entry.valuesName();
  }

  private String tablePath() {
    return directory + "/" + entry.tableName();
  }

  private <T> T guarded(Supplier<T> read) throws StoreDamage {
    return guarded(this::tablePath, read);
  }

  /**
   * Converts failures to damage. MapDB throws arbitrary exceptions or AssertionError on corrupt
   * data, and an unreadable mapped page causes InternalError.
   */
  private static <T> T guarded(Supplier<String> path, Supplier<T> read) throws StoreDamage {
    try {
      return MappedReads.call(read);
    } catch (Exception | AssertionError | InternalError e) {
      throw new StoreDamage(path.get(), "unreadable", e);
    }
  }

  /**
   * Feeds a file to {@code checksum}, then maps it. The checksum uses ordinary reads, because an
   * unreadable page in a mapping would kill the JVM with SIGBUS.
   */
  private static ByteBuffer map(Disk disk, String path, long length, Consumer<ByteBuffer> checksum)
      throws DiskException, StoreDamage {
    if (!disk.exists(path)) {
      throw new StoreDamage(path, "missing");
    }
    try (DiskFile file = disk.open(path)) {
      if (file.size() != length) {
        throw new StoreDamage(path, "holds " + file.size() + " bytes, not " + length);
      }
      ByteBuffer piece = ByteBuffer.allocate((int) Math.min(length, PIECE_BYTES));
      for (long position = 0; position < length; position += PIECE_BYTES) {
        BadSectors.read(path, file, position, piece);
        checksum.accept(piece.flip());
      }
      return file.map();
    }
  }
}
