package io.flotilla.shardkv.store.table;

import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.Collection;
import org.mapdb.SortedTableMap;

/** Opens tables without verifying their files, as if they were corrupted after opening. */
public final class UncheckedTables {
  private final KeyFilter filter;

  public UncheckedTables(Collection<RowKey> keys) {
    KeyFilter.Builder builder = new KeyFilter.Builder();
    keys.forEach(key -> builder.add(TableKey.of(key.namespace(), key.kind(), key.key())));
    this.filter = builder.build();
  }

  public TableFile open(TableEntry entry, ByteBuffer table, ByteBuffer values) throws StoreDamage {
    SortedTableMap<byte[], byte[]> map =
        SortedTableMap.open(new BufferVolume(table), BytesSerializer.BYTES, BytesSerializer.BYTES);
    return new TableFile("s", entry, table, values, map, filter);
  }
}
