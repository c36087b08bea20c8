package io.flotilla.shardkv.store.table;

import io.flotilla.base.check.Crc;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.table.ColdReads.Care;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * The layout of new tables: each pair of the map is a {@link Block}. Opening it reads nothing,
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
  public Search search(byte[] key) {
    Care care = cache.cold.next();
    // A stage would bring in the page that is sampled, or much more than the range to be loaded.
    return care == Care.NONE
        ? new StagedSearch(key)
        : () -> find(key, block -> copy(block, key, true, care));
  }

  private Optional<TableRecord> find(byte[] key, UnaryOperator<Block> copy) throws StoreDamage {
    Block block = cache.borrow();
    verify(file.guarded(() -> copy.apply(block)), key, true);
    int index = block.ceiling(key);
    Optional<TableRecord> found =
        index < block.size() && block.compare(index, key) == 0
            ? Optional.of(TableRecord.decode(block.record(index)))
            : Optional.empty();
    cache.giveBack(block);
    return found;
  }

  @Override
  public Pairs walk(byte[] from, byte[] to, Direction direction) {
    return new Walk(from, to, direction);
  }

  @Override
  public Entries entries(byte[] from, byte[] to) {
    return new BlockEntries(file, search, from, to);
  }

  @Override
  public TableSearch index(int page) throws StoreDamage {
    announce(page * TableFile.PAGE_BYTES, INDEX_BYTES);
    return search;
  }

  /** The end of each block that a lookup finds intact, by its start. Reads the whole table. */
  NavigableMap<byte[], byte[]> intactBlocks() {
    NavigableMap<byte[], byte[]> intact = new TreeMap<>(Arrays::compareUnsigned);
    Block block = new Block();
    for (int page = 0; page < fencesAt / TableFile.PAGE_BYTES; page++) {
      for (byte[] start : startsIn(page)) {
        try {
          read(block, start, true, SHORT_WALK_BLOCKS);
          byte[] first = block.start();
          byte[] end = block.end().length == 0 ? TableKey.aboveAll() : block.end();
          // An index that leads here from both ends does so for every key between them.
          read(block, first, true, SHORT_WALK_BLOCKS);
          read(block, end, false, SHORT_WALK_BLOCKS);
          intact.put(first, end);
        } catch (StoreDamage damaged) {
          // The block is left out.
        }
      }
    }
    return intact;
  }

  /** What the index of a page gives as the starts of its blocks, as far as it can be read. */
  private List<byte[]> startsIn(int page) {
    List<byte[]> starts = new ArrayList<>();
    try {
      file.guarded(() -> {
        int nodes = Math.min(search.nodes(page), TableFile.PAGE_BYTES / Long.BYTES);
        for (int node = 0; node < nodes; node++) {
          starts.add(search.key(page, node));
        }
        return starts;
      });
    } catch (StoreDamage damaged) {
      // The other blocks of the page are left out.
    }
    return starts;
  }

  private KeyFilter readFilter() throws StoreDamage {
    announce(filterAt, filterBytes);
    byte[] bytes = file.copy(filterAt, filterBytes - Integer.BYTES);
    byte[] checksum = file.copy(file.length() - Integer.BYTES, Integer.BYTES);
    // SAFETY filter-is-verified: a bit that was cleared would hide a row
    if (ByteBuffer.wrap(checksum).getInt() != Crc.of(bytes)) {
      throw file.damage("checksum of the filter");
    }
    return KeyFilter.decode(bytes).orElseThrow(() -> file.damage("unreadable filter"));
  }

  /**
   * Reads the block of {@code key}, or else of the keys just below it. The first block starts with
   * the empty key, so there always is one.
   *
   * @param walked how many blocks the same walk has read before
   */
  private void read(Block block, byte[] key, boolean isInclusive, int walked) throws StoreDamage {
    // Only a long walk gains from what the system reads ahead.
    Care care = walked < SHORT_WALK_BLOCKS ? cache.cold.next() : Care.NONE;
    verify(file.guarded(() -> copy(block, key, isInclusive, care)), key, isInclusive);
  }

  private void verify(Block block, byte[] key, boolean isInclusive) throws StoreDamage {
    if (!block.unpack()) {
      throw file.damage("checksum of a block");
    }
    // SAFETY block-covers-its-key: a damaged index may lead to a block that lacks the row
    if (!block.covers(key, isInclusive)) {
      throw file.damage("the index leads to a wrong block");
    }
  }

  /** Does all reads of the mapping together, because each guard calls into the JVM. */
  private Block copy(Block block, byte[] key, boolean isInclusive, Care care) {
    cache.cold.before(care, file.bytes(), fencesAt, filterAt - fencesAt);
    int page = search.floorPage(key, isInclusive);
    cache.cold.before(care, file.bytes(), page * TableFile.PAGE_BYTES, INDEX_BYTES);
    int node = search.floorNode(page, key, isInclusive);
    int valueAt = search.valuesAt(page, node);
    // A small block brings its neighbours, which costs the disk no more and warms the cache sooner.
    int end = Math.min(valueAt + Block.BYTES, (page + 1) * TableFile.PAGE_BYTES);
    end = Math.max(end, search.valuesAt(page, node + 1));
    cache.cold.before(care, file.bytes(), valueAt, end - valueAt);
    return search.copyPair(page, node, block);
  }

  private void announce(int offset, int length) throws StoreDamage {
    Care care = cache.cold.next();
    file.guarded(() -> {
      cache.cold.before(care, file.bytes(), offset, length);
      return care;
    });
  }

  /** Reads the block that its stages have found, and searches for it if they have not. */
  private final class StagedSearch implements Lookup.Staged {
    private final byte[] key;
    private int page;
    private int node = -1;

    StagedSearch(byte[] key) {
      this.key = key;
    }

    @Override
    public ByteBuffer file() {
      return file.bytes();
    }

    @Override
    public int findPage() {
      page = search.floorPage(key, true);
      return page * TableFile.PAGE_BYTES;
    }

    @Override
    public int findBlock() {
      node = search.touchedFloorNode(page, key);
      return search.valuesAt(page, node);
    }

    @Override
    public Optional<TableRecord> finish() throws StoreDamage {
      return find(
          key,
          block ->
              node < 0 ? copy(block, key, true, Care.NONE) : search.copyPair(page, node, block));
    }
  }

  /**
   * A scan begins a walk in every layer of every shard, and takes no row from most of them. So a
   * walk borrows a block for its first pair, and gets its own only when it goes on. A walk of the
   * directory of keys nearly always does, and so borrows none.
   */
  private final class Walk implements Pairs {
    private final boolean isForward;
    private byte[] from;
    private byte[] to;
    private Optional<Block> own = Optional.empty();
    private boolean hasBegun;
    private int next;
    private int walked;

    Walk(byte[] from, byte[] to, Direction direction) {
      this.from = from;
      this.to = to;
      this.isForward = direction == Direction.FORWARD;
      this.hasBegun = TableKey.isOfDirectory(from);
    }

    @Override
    public Optional<Pair> next() throws StoreDamage {
      if (!hasBegun) {
        hasBegun = true;
        Block borrowed = cache.borrow();
        Optional<Pair> first = take(seek(borrowed)).map(Pair::copy);
        cache.giveBack(borrowed);
        first.ifPresent(this::leaveOut);
        return first;
      }
      if (own.isEmpty()) {
        own = Optional.of(seek(new Block()));
      }
      return take(own.get());
    }

    private Block seek(Block block) throws StoreDamage {
      read(block, isForward ? from : to, isForward, walked++);
      next = isForward ? block.ceiling(from) : block.ceiling(to) - 1;
      return block;
    }

    private void leaveOut(Pair first) {
      if (isForward) {
        from = Arrays.copyOf(first.key, first.key.length + 1);
      } else {
        to = first.key;
      }
    }

    private Optional<Pair> take(Block block) throws StoreDamage {
      if (next < 0 || next == block.size()) {
        byte[] edge = isForward ? block.end() : block.start();
        boolean isOver =
            isForward
                ? edge.length == 0 || Arrays.compareUnsigned(edge, to) >= 0
                : Arrays.compareUnsigned(edge, from) <= 0;
        if (isOver) {
          return Optional.empty();
        }
        read(block, edge, isForward, walked++);
        next = isForward ? 0 : block.size() - 1;
      }
      int index = next;
      if (isForward ? block.compare(index, to) >= 0 : block.compare(index, from) < 0) {
        return Optional.empty();
      }
      next += isForward ? 1 : -1;
      return Optional.of(new Pair(block.key(index), block.record(index)));
    }
  }
}
