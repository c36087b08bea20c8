package io.flotilla.shardkv.store.table;

import io.flotilla.base.check.Crc;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The layout of feature level 4: each pair of the map is a {@link Block}. Opening it reads nothing,
 * because each block and the filter are verified when they are read.
 */
final class BlockRecords implements Records {
  /** The keys of a page's blocks lie within this many bytes of its start, unless they are long. */
  private static final int INDEX_BYTES = 4 << 10;

  /** A start walks a few rows of every shard. Such walks read no more than they need. */
  private static final int SHORT_WALK_BLOCKS = 8;

  private enum State {
    ON_DISK,
    LOADING,
    IN_MEMORY,
    DROPPED
  }

  private final MappedFile file;
  private final TableCache cache;
  private final long id;
  private final TableSearch search;
  private final int fencesAt;
  private final int filterAt;
  private final int filterBytes;
  private final AtomicReference<State> state = new AtomicReference<>(State.ON_DISK);
  private volatile Optional<KeyFilter> filter = Optional.empty();

  /** The pages are followed by their fences, the filter, and the filter's checksum. */
  BlockRecords(MappedFile file, TableEntry entry, TableCache cache) {
    this.file = file;
    this.cache = cache;
    this.id = cache.newTable();
    this.filterBytes = entry.filterBytes();
    this.filterAt = file.length() - filterBytes;
    int pages = filterAt / (TableFile.PAGE_BYTES + TableSearch.FENCE_BYTES);
    this.fencesAt = pages * TableFile.PAGE_BYTES;
    this.search = new TableSearch(file.bytes(), file.bytes().slice(fencesAt, filterAt - fencesAt));
  }

  /** The filter as it is stored. */
  static byte[] withChecksum(byte[] filter) {
    return ByteBuffer.allocate(filter.length + Integer.BYTES)
        .put(filter)
        .putInt(Crc.of(filter))
        .array();
  }

  @Override
  public boolean mayContain(long fingerprint) {
    Optional<KeyFilter> known = filter;
    return known.isEmpty() || known.get().mayContain(fingerprint);
  }

  @Override
  public void loadFilter(boolean isOldest) throws StoreDamage {
    if (state.get() != State.ON_DISK || !cache.reserveFilter(filterBytes, isOldest)) {
      return;
    }
    boolean isKept = false;
    try {
      if (state.compareAndSet(State.ON_DISK, State.LOADING)) {
        filter = Optional.of(readFilter());
        isKept = state.compareAndSet(State.LOADING, State.IN_MEMORY);
      }
    } finally {
      if (!isKept) {
        cache.freeFilter(filterBytes);
      }
    }
  }

  @Override
  public void dropFilter() {
    if (state.getAndSet(State.DROPPED) == State.IN_MEMORY) {
      filter = Optional.empty();
      cache.freeFilter(filterBytes);
    }
  }

  @Override
  public Optional<TableRecord> find(byte[] key) throws StoreDamage {
    Block block = blockOf(key, true, 0);
    int index = block.ceiling(key);
    return index < block.size() && block.compare(index, key) == 0
        ? Optional.of(block.record(index))
        : Optional.empty();
  }

  @Override
  public Pairs walk(byte[] from, byte[] to, Direction direction) throws StoreDamage {
    return direction == Direction.FORWARD ? new Forward(from, to) : new Backward(from, to);
  }

  @Override
  public TableSearch index(int page) throws StoreDamage {
    announce(true, page * TableFile.PAGE_BYTES, INDEX_BYTES);
    return search;
  }

  private KeyFilter readFilter() throws StoreDamage {
    cache.cold.before(file, filterAt, filterBytes);
    byte[] bytes = file.copy(filterAt, filterBytes - Integer.BYTES);
    byte[] checksum = file.copy(file.length() - Integer.BYTES, Integer.BYTES);
    // SAFETY filter-is-verified: a bit that was cleared would hide a row
    if (ByteBuffer.wrap(checksum).getInt() != Crc.of(bytes)) {
      throw file.damage("checksum of the filter");
    }
    return KeyFilter.decode(bytes).orElseThrow(() -> file.damage("unreadable filter"));
  }

  /**
   * The block of {@code key}, or else of the keys just below it. The first block starts with the
   * empty key, so there always is one.
   *
   * @param walked how many blocks the same walk has read before
   */
  private Block blockOf(byte[] key, boolean isInclusive, int walked) throws StoreDamage {
    boolean isLookup = walked < SHORT_WALK_BLOCKS;
    announce(isLookup, fencesAt, filterAt - fencesAt);
    int page = file.guarded(() -> search.floorPage(key, isInclusive));
    announce(isLookup, page * TableFile.PAGE_BYTES, INDEX_BYTES);
    TableSearch.Node node = file.guarded(() -> search.floor(page, key, isInclusive));
    long place = id + node.valuesAt();
    Optional<Block> cached = cache.get(place);
    Block block = cached.isPresent() ? cached.get() : read(node, isLookup);
    // SAFETY block-covers-its-key: a damaged index may lead to a block that lacks the row
    if (!block.covers(key, isInclusive)) {
      throw file.damage("the index leads to a wrong block");
    }
    if (cached.isEmpty() && walked == 0) {
      cache.offer(place, block);
    }
    return block;
  }

  /** Only a long walk gains from what the system reads ahead. */
  private void announce(boolean isLookup, int offset, int length) throws StoreDamage {
    if (isLookup) {
      cache.cold.before(file, offset, length);
    }
  }

  private Block read(TableSearch.Node node, boolean isLookup) throws StoreDamage {
    announce(isLookup, node.valuesAt(), node.valuesBytes());
    return Block.decode(
            file.copy(node.keyAt(), node.keyBytes()), file.guarded(() -> search.firstValue(node)))
        .orElseThrow(() -> file.damage("checksum of a block"));
  }

  /** Only the first block of a walk is worth caching. */
  private final class Forward implements Pairs {
    private final byte[] to;
    private Block block;
    private int next;
    private int walked;

    Forward(byte[] from, byte[] to) throws StoreDamage {
      this.to = to;
      this.block = blockOf(from, true, 0);
      this.next = block.ceiling(from);
    }

    @Override
    public Optional<Pair> next() throws StoreDamage {
      if (next == block.size()) {
        if (block.end.length == 0 || Arrays.compareUnsigned(block.end, to) >= 0) {
          return Optional.empty();
        }
        block = blockOf(block.end, true, ++walked);
        next = 0;
      }
      return block.compare(next, to) >= 0
          ? Optional.empty()
          : Optional.of(new Pair(block.key(next), block.record(next++)));
    }
  }

  private final class Backward implements Pairs {
    private final byte[] from;
    private Block block;
    private int next;
    private int walked;

    Backward(byte[] from, byte[] to) throws StoreDamage {
      this.from = from;
      this.block = blockOf(to, false, 0);
      this.next = block.ceiling(to) - 1;
    }

    @Override
    public Optional<Pair> next() throws StoreDamage {
      if (next < 0) {
        if (Arrays.compareUnsigned(block.start, from) <= 0) {
          return Optional.empty();
        }
        block = blockOf(block.start, false, ++walked);
        next = block.size() - 1;
      }
      return block.compare(next, from) < 0
          ? Optional.empty()
          : Optional.of(new Pair(block.key(next), block.record(next--)));
    }
  }
}
