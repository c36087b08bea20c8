package io.flotilla.shardkv.store.table;

import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.mapdb.SortedTableMap;

/**
 * The layout of formats 1 to 3, which is only read: each row is a pair of the map. A damaged page
 * could hide a row unnoticed, so the whole file must have been verified.
 */
final class PairRecords implements Records {
  /** A long walk reads several pairs at a time, because each mapped read calls into the JVM. */
  private static final int AHEAD_PAIRS_MAX = 16;

  private final MappedFile file;
  private final SortedTableMap<byte[], byte[]> map;
  private final KeyFilter filter;
  private final TableSearch search;

  PairRecords(MappedFile file, TableEntry entry) throws StoreDamage {
    this.file = file;
    this.map =
        file.guarded(() ->
            SortedTableMap.open(
                new BufferVolume(file.bytes()), BytesSerializer.BYTES, BytesSerializer.BYTES));
    long keys = file.guarded(map::sizeLong);
    if (keys != entry.keys()) {
      throw file.damage("knows " + keys + " keys, not " + entry.keys());
    }
    int pagesBytes = file.length() - entry.filterBytes();
    this.filter =
        KeyFilter.decode(file.copy(pagesBytes, entry.filterBytes()))
            .orElseThrow(() -> file.damage("unreadable filter"));
    int pages = pagesBytes / TableFile.PAGE_BYTES;
    this.search = file.guarded(() -> TableSearch.readingFences(file.bytes(), pages));
  }

  byte[] firstKey() throws StoreDamage {
    return file.guarded(map::firstKey2);
  }

  @Override
  public boolean mayContain(long fingerprint) {
    return filter.mayContain(fingerprint);
  }

  @Override
  public Search search(byte[] key) {
    return () -> find(key);
  }

  private Optional<TableRecord> find(byte[] key) throws StoreDamage {
    Optional<byte[]> bytes = file.guarded(() -> search.find(key));
    return bytes.isPresent()
        ? Optional.of(TableRecord.decode(verify(key, bytes.get())))
        : Optional.empty();
  }

  @Override
  public Pairs walk(byte[] from, byte[] to, Direction direction) throws StoreDamage {
    return new Walk(
        file.guarded(() ->
            direction == Direction.FORWARD
                ? map.entryIterator(from, true, to, false)
                : backward(from, to)));
  }

  @Override
  public TableSearch index(int page) {
    return search;
  }

  /** The bounded descending iterator of MapDB 3.1.0 returns its first node twice. */
  private Iterator<Map.Entry<byte[], byte[]>> backward(byte[] from, byte[] to) {
    return Stream.iterate(
            map.lowerEntry(to),
            pair -> pair != null && Arrays.compareUnsigned(pair.getKey(), from) >= 0,
            pair -> map.lowerEntry(pair.getKey()))
        .iterator();
  }

  private ByteBuffer verify(byte[] key, byte[] bytes) throws StoreDamage {
    return TableRecord.withoutChecksum(key, bytes)
        .orElseThrow(() -> file.damage("checksum of a row"));
  }

  private final class Walk implements Pairs {
    private final Iterator<Map.Entry<byte[], byte[]>> pairs;
    private final ArrayDeque<Map.Entry<byte[], byte[]>> ahead = new ArrayDeque<>();
    private int batch;

    Walk(Iterator<Map.Entry<byte[], byte[]>> pairs) {
      this.pairs = pairs;
    }

    @Override
    public Optional<Pair> next() throws StoreDamage {
      if (ahead.isEmpty() && !file.guarded(this::readAhead)) {
        return Optional.empty();
      }
      Map.Entry<byte[], byte[]> pair = ahead.remove();
      return Optional.of(new Pair(pair.getKey(), verify(pair.getKey(), pair.getValue())));
    }

    private boolean readAhead() {
      batch = Math.min(batch + 1, AHEAD_PAIRS_MAX);
      while (ahead.size() < batch && pairs.hasNext()) {
        ahead.add(pairs.next());
      }
      return !ahead.isEmpty();
    }
  }
}
