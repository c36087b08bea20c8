package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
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

  private final Disk disk;
  private final String directory;
  private final long number;
  private final AppendFile table;
  private final TableVolume volume;
  private final SortedTableMap.Sink<byte[], byte[]> sink;
  private Optional<AppendFile> values = Optional.empty();
  private final CRC32C valuesCrc = new CRC32C();
  private final KeyFilter.Builder keys = new KeyFilter.Builder();
  private long size;

  public TableWriter(Disk disk, String directory, long number) throws DiskException {
    this.disk = disk;
    this.directory = directory;
    this.number = number;
    this.table = AppendFile.create(disk, directory + "/" + TableEntry.tableName(number));
    this.volume = new TableVolume(table);
    this.sink =
        SortedTableMap.create(volume, BytesSerializer.BYTES, BytesSerializer.BYTES)
            .pageSize(TableFile.PAGE_BYTES)
            .nodeSize(NODE_ROWS)
            .createFromSink();
  }

  /** Bytes of the longer of the two files so far. */
  public long bytes() {
    return Math.max(table.length(), values.isPresent() ? values.get().length() : 0);
  }

  /** Adds the entry of the next key. */
  public void put(byte[] key, Slot slot) throws DiskException {
    TableRecord record = new TableRecord(slot, Optional.empty());
    if (slot.row().isPresent() && slot.row().get().value().size() > TableRecord.INLINE_BYTES_MAX) {
      LargeValue value = append(slot.row().get().value());
      record = new TableRecord(slot, Optional.of(value));
    }
    keys.add(key);
    size++;
    try {
      sink.put(key, record.encode(key));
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
    KeyFilter filter = keys.build();
    byte[] filterBytes = filter.encode();
    volume.trailer(filterBytes);
    SortedTableMap<byte[], byte[]> map;
    try {
      map = MappedReads.call(sink::create);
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
            size);
    return new TableFile(directory, entry, volume.bytes(), valueBytes, map, filter);
  }

  @Override
  public void close() {
    table.close();
    values.ifPresent(AppendFile::close);
  }

  private LargeValue append(ByteString value) throws DiskException {
    if (values.isEmpty()) {
      values =
          Optional.of(AppendFile.create(disk, directory + "/" + TableEntry.valuesName(number)));
    }
    AppendFile file = values.get();
    long offset = file.length();
    CRC32C crc = new CRC32C();
    file.append(value, crc, valuesCrc);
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
