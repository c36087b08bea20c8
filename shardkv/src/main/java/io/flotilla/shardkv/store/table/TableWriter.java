package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.MappedReads;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.TableRecord.LargeValue;
import io.flotilla.shardkv.store.walk.Slot;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.mapdb.SortedTableMap;

/**
 * Builds one table and, from its first large value on, the values file beside it. Rows come in
 * order of their keys. On the file loop.
 */
public final class TableWriter implements AutoCloseable {
  /** Nodes are small, because a point read decodes one node. */
  private static final int NODE_ROWS = 8;

  /** A table that compresses very well ends early, which bounds its filter and its sweep. */
  private static final int UNPACKED_TIMES_MAX = 4;

  private final Disk disk;
  private final String directory;
  private final long number;
  private final TableFormat format;
  private final TableCache cache;
  private final AppendFile table;
  private final TableVolume volume;
  private final SortedTableMap.Sink<byte[], byte[]> sink;
  private final Optional<BlockSink> blocks;
  private ByteString start = ByteString.EMPTY;
  private long storedBytes;
  private long unpackedBytes;
  private Optional<AppendFile> values = Optional.empty();
  private final CRC32C valuesCrc = new CRC32C();
  private final KeyFilter.Builder keys = new KeyFilter.Builder();
  private long size;

  public TableWriter(Disk disk, String directory, long number, TableFormat format, TableCache cache)
      throws DiskException {
    this.disk = disk;
    this.directory = directory;
    this.number = number;
    this.format = format;
    this.cache = cache;
    boolean hasBlocks = format != TableFormat.PLAIN;
    this.table = AppendFile.create(disk, directory + "/" + TableEntry.tableName(number));
    this.volume = new TableVolume(table, hasBlocks);
    this.sink =
        SortedTableMap.create(volume, BytesSerializer.BYTES, BytesSerializer.BYTES)
            .pageSize(TableFile.PAGE_BYTES)
            .nodeSize(hasBlocks ? 1 : NODE_ROWS)
            .createFromSink();
    this.blocks =
        hasBlocks
            ? Optional.of(new BlockSink(this::store, format == TableFormat.COMPRESSED))
            : Optional.empty();
  }

  /** Whether the table should end, if its files are to have at most about {@code bytesMax}. */
  public boolean isFull(long bytesMax) {
    // A smaller table would take a whole page too. The last block should still fit into it.
    long pagesBytes = Math.max(bytesMax, TableFile.PAGE_BYTES);
    return storedBytes + Block.BYTES_MAX >= pagesBytes
        || unpackedBytes >= UNPACKED_TIMES_MAX * pagesBytes
        || (values.isPresent() && values.get().length() >= bytesMax);
  }

  /** Adds the entry of the next key. */
  public void put(byte[] key, Slot slot) throws DiskException {
    TableRecord record = new TableRecord(slot, Optional.empty());
    if (slot.row().isPresent() && slot.row().get().value().size() > TableRecord.INLINE_BYTES_MAX) {
      LargeValue value = append(slot.row().get().value());
      record = new TableRecord(slot, Optional.of(value));
    }
    keys.add(key);
    if (size++ == 0 && blocks.isPresent()) {
      start = ByteString.copyFrom(key);
    }
    unpackedBytes += key.length + (slot.row().isPresent() ? slot.row().get().value().size() : 0);
    try {
      if (blocks.isPresent()) {
        blocks.get().put(key, record.encode(0));
      } else {
        store(key, record.encodeChecked(key));
      }
    } catch (UncheckedIOException e) {
      throw unwrapped(e);
    }
  }

  /** Syncs both files, but not their directory. */
  public TableFile finish() throws DiskException, StoreDamage {
    ByteBuffer valueBytes = ByteBuffer.allocate(0);
    if (values.isPresent()) {
      values.get().finish();
      valueBytes = values.get().map();
    }
    byte[] filter = keys.build().encode();
    byte[] filterBytes = blocks.isPresent() ? BlockRecords.withChecksum(filter) : filter;
    volume.trailer(filterBytes);
    try {
      blocks.ifPresent(BlockSink::finish);
      MappedReads.call(sink::create);
    } catch (InternalError e) {
      throw new DiskException.Broken("cannot read back " + TableEntry.tableName(number), e);
    } catch (UncheckedIOException e) {
      throw unwrapped(e);
    }
    TableEntry entry =
        new TableEntry(
            number,
            volume.length(),
            filterBytes.length,
            volume.crc(),
            valueBytes.capacity(),
            (int) valuesCrc.getValue(),
            size,
            blocks.isPresent(),
            start);
    return TableFile.of(
        entry,
        new MappedFile(directory + "/" + entry.tableName(), volume.bytes()),
        new MappedFile(directory + "/" + entry.valuesName(), valueBytes),
        cache);
  }

  @Override
  public void close() {
    table.close();
    values.ifPresent(AppendFile::close);
  }

  private void store(byte[] key, byte[] value) {
    storedBytes += key.length + value.length;
    sink.put(key, value);
  }

  private LargeValue append(ByteString value) throws DiskException {
    if (values.isEmpty()) {
      values =
          Optional.of(AppendFile.create(disk, directory + "/" + TableEntry.valuesName(number)));
    }
    AppendFile file = values.get();
    long offset = file.length();
    CRC32C crc = new CRC32C();
    ByteString stored =
        blocks.isEmpty()
            ? value
            : UnsafeByteOperations.unsafeWrap(
                Packing.pack(value.toByteArray(), format == TableFormat.COMPRESSED));
    file.append(stored, crc, valuesCrc);
    return new LargeValue(offset, value.size(), (int) crc.getValue());
  }

  /** MapDB lets only unchecked exceptions through; {@link TableVolume} wraps ours and no others. */
  private static DiskException unwrapped(UncheckedIOException e) {
    if (e.getCause() instanceof DiskException failure) {
      return failure;
    }
    throw e;
  }
}
