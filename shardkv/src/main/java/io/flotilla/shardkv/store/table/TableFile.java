package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.TableRecord.LargeValue;
import io.flotilla.shardkv.store.walk.StoredRow;
import io.flotilla.shardkv.store.walk.StoredRow.FiledValue;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * An immutable sorted table and its file of large values, memory-mapped. It returns only what it
 * has verified. Any loop.
 */
public final class TableFile {
  /** MapDB writes whole pages of this size. */
  public static final int PAGE_BYTES = 64 << 10;

  private final TableEntry entry;
  private final MappedFile table;
  private final MappedFile values;
  private final Records records;
  private final byte[] firstKey;

  /** What a table has for a key. */
  public static final class Found {
    public final byte[] key;

    /** Empty for the marker of a removed key. */
    public final Optional<StoredRow> row;

    private Found(byte[] key, Optional<StoredRow> row) {
      this.key = key;
      this.row = row;
    }
  }

  /** A walk. Not thread-safe. */
  public interface Cursor {
    /** Empty at the end. */
    Optional<Found> next() throws StoreDamage;
  }

  private TableFile(
      TableEntry entry, MappedFile table, MappedFile values, Records records, byte[] firstKey) {
    this.entry = entry;
    this.table = table;
    this.values = values;
    this.records = records;
    this.firstKey = firstKey;
  }

  /** Reads the files of a manifest entry, and compares them with it. On a file loop. */
  public static void verify(Disk disk, String directory, TableEntry entry)
      throws DiskException, StoreDamage {
    for (String name : entry.names()) {
      if (!disk.exists(directory + "/" + name)) {
        throw new StoreDamage(directory + "/" + name, "missing");
      }
    }
    TableCheck check = new TableCheck(directory, entry);
    while (!check.isDone()) {
      check.readPiece(disk);
    }
  }

  /** Opens the files of a manifest entry. Those without blocks must be verified. On a file loop. */
  public static TableFile open(Disk disk, String directory, TableEntry entry, TableCache cache)
      throws DiskException, StoreDamage {
    return of(
        entry,
        MappedFile.open(disk, directory + "/" + entry.tableName(), entry.tableBytes()),
        MappedFile.open(disk, directory + "/" + entry.valuesName(), entry.valuesBytes()),
        cache);
  }

  static TableFile of(TableEntry entry, MappedFile table, MappedFile values, TableCache cache)
      throws StoreDamage {
    byte[] start = entry.start().toByteArray();
    if (entry.hasBlocks()) {
      return new TableFile(entry, table, values, new BlockRecords(table, entry, cache), start);
    }
    PlainRecords records = new PlainRecords(table, entry);
    return new TableFile(
        entry, table, values, records, start.length > 0 ? start : records.firstKey());
  }

  public TableEntry entry() {
    return entry;
  }

  /** No lower key belongs to the table. */
  public byte[] firstKey() {
    return firstKey;
  }

  /** The same files without the keys below {@code key}, which a merge has taken. */
  public TableFile startingAt(byte[] key) {
    return new TableFile(entry.startingAt(ByteString.copyFrom(key)), table, values, records, key);
  }

  /**
   * Copies bytes at {@code offset} of the table followed by its values file; stops at a file's end.
   */
  public ByteString copy(long offset, int maxBytes) throws StoreDamage {
    boolean isTable = offset < table.length();
    MappedFile file = isTable ? table : values;
    int start = (int) (isTable ? offset : offset - table.length());
    return UnsafeByteOperations.unsafeWrap(
        file.copy(start, Math.min(maxBytes, file.length() - start)));
  }

  /** Whether the table may have a key with this {@link KeyFilter#fingerprint}. Reads no files. */
  public boolean mayContain(long fingerprint) {
    return records.mayContain(fingerprint);
  }

  /** Brings the filter into memory, if the {@link TableCache} has room for it. */
  public void loadFilter(boolean isOldest) throws StoreDamage {
    records.loadFilter(isOldest);
  }

  /** Frees the filter's memory for good. The table can still be read. */
  public void dropFilter() {
    records.dropFilter();
  }

  /** Looks up a key, not below the first, with this {@link KeyFilter#fingerprint}. */
  public Optional<Found> find(byte[] key, long fingerprint) throws StoreDamage {
    return mayContain(fingerprint)
        ? records.find(key).map(record -> found(key, record))
        : Optional.empty();
  }

  /** Walks all keys. */
  public Cursor walkAll() throws StoreDamage {
    // A shard number is not negative, so every key sorts before this one.
    return walk(firstKey, new byte[] {(byte) 0xff}, Direction.FORWARD);
  }

  /** Walks the keys from {@code from} on that lie before {@code to}. */
  public Cursor walk(byte[] from, byte[] to, Direction direction) throws StoreDamage {
    byte[] start = from;
    // SAFETY merged-keys-are-gone: the file still has their old rows, and markers may be gone
    if (Arrays.compareUnsigned(from, firstKey) < 0) {
      start = firstKey;
    }
    if (Arrays.compareUnsigned(start, to) >= 0) {
      return Optional::empty;
    }
    Records.Pairs pairs = records.walk(start, to, direction);
    return () -> pairs.next().map(pair -> found(pair.key, pair.record));
  }

  private Found found(byte[] key, TableRecord record) {
    Optional<FiledValue> elsewhere = record.large().map(place -> new LazyValue(this, place));
    return new Found(key, record.slot().row().map(row -> new StoredRow(row, elsewhere)));
  }

  private record LazyValue(TableFile table, LargeValue place) implements FiledValue {
    @Override
    public int length() {
      return place.length();
    }

    @Override
    public ByteString read() throws StoreDamage {
      return UnsafeByteOperations.unsafeWrap(table.fetch(place));
    }
  }

  private byte[] fetch(LargeValue large) throws StoreDamage {
    int offset = (int) large.offset();
    if (!entry.hasBlocks()) {
      return verified(large, large.length());
    }
    int packedBytes = Packing.packedBytes(values.copy(offset, Packing.HEAD_BYTES));
    byte[] packed = verified(large, Math.min(packedBytes, Packing.HEAD_BYTES + large.length()));
    return Packing.unpack(packed, 0, large.length())
        .filter(value -> value.length == large.length())
        .orElseThrow(() -> values.damage("a value has a wrong length"));
  }

  private byte[] verified(LargeValue large, int length) throws StoreDamage {
    byte[] bytes = values.copy((int) large.offset(), length);
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    if ((int) crc.getValue() != large.crc()) {
      throw values.damage("checksum of a value");
    }
    return bytes;
  }
}
