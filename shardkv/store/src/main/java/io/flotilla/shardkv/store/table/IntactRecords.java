package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * The records of a damaged table, without its gaps. Only a salvage reads them, so it walks only
 * forward.
 *
 * @param all empty if nothing of the table can be read
 * @param gaps the end of each range of keys that cannot be read, by its start; they do not overlap
 * @param tableEnd where the next table starts. A lookup from there on would read the last block,
 *     which may be damaged
 */
record IntactRecords(Optional<Records> all, NavigableMap<byte[], byte[]> gaps, ByteString tableEnd)
    implements Records {
  @Override
  public boolean mayContain(long fingerprint) {
    return true;
  }

  @Override
  public Search search(byte[] key) {
    return () -> find(key);
  }

  private Optional<TableRecord> find(byte[] key) throws StoreDamage {
    return walk(key, Arrays.copyOf(key, key.length + 1), Direction.FORWARD)
        .next()
        .map(pair -> TableRecord.decode(pair.record));
  }

  @Override
  public Pairs walk(byte[] from, byte[] to, Direction direction) {
    Check.that(direction == Direction.FORWARD, "a salvage walks forward");
    return all.isEmpty() ? Optional::empty : new Walk(from, to);
  }

  @Override
  public TableSearch index(int page) {
    throw new IllegalStateException("a salvage takes no samples");
  }

  private final class Walk implements Pairs {
    private final byte[] to;
    private byte[] at;
    private Pairs untilGap = Optional::empty;

    Walk(byte[] from, byte[] to) {
      this.at = from;
      byte[] end = tableEnd.toByteArray();
      this.to = Arrays.compareUnsigned(end, to) < 0 ? end : to;
    }

    @Override
    public Optional<Pair> next() throws StoreDamage {
      Optional<Pair> pair = untilGap.next();
      while (pair.isEmpty() && Arrays.compareUnsigned(at, to) < 0) {
        Map.Entry<byte[], byte[]> before = gaps.floorEntry(at);
        if (before != null && Arrays.compareUnsigned(at, before.getValue()) < 0) {
          at = before.getValue();
        } else {
          byte[] gap = gaps.higherKey(at);
          byte[] end = gap != null && Arrays.compareUnsigned(gap, to) < 0 ? gap : to;
          untilGap = all.orElseThrow().walk(at, end, Direction.FORWARD);
          at = end;
          pair = untilGap.next();
        }
      }
      return pair;
    }
  }
}
