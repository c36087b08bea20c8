package io.flotilla.shardkv.store;

import com.google.common.collect.RangeSet;
import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.store.OnDiskPage.OnDiskRow;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.memory.RecentRows;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.shardkv.store.walk.WalkCursor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the first keys of a range for a rule, which needs them within one step of the loop.
 *
 * <p>Any number of removed keys may lie before them in the files. That number differs between
 * replicas, so a rule cannot stop at a limit. Instead, the read loop passes them beforehand, in
 * slices, and this class keeps the keys that it found. The result is the same without that
 * preparation. Owned by the loop.
 */
final class RangeHeads {

  /** Older searches are dropped above this size, and each one after this time. */
  private static final long KEPT_BYTES_MAX = 2 << 20;

  private static final long KEPT_NANOS = 1_000_000_000;

  /** The objects around a key or a search. */
  private static final long OBJECT_BYTES = 128;

  private record Start(Namespace namespace, ByteString key) {}

  private record Kept(Search search, long bytes, Timeout expiry) {}

  private final EventLoop loop;
  private final RecentRows recent;
  private final OnDiskRows files;
  private final KeyGaps gaps;
  private final Map<Start, Kept> kept = new LinkedHashMap<>();
  private long keptBytes;

  RangeHeads(EventLoop loop, RecentRows recent, OnDiskRows files, KeyGaps gaps) {
    this.loop = loop;
    this.recent = recent;
    this.files = files;
    this.gaps = gaps;
  }

  /** See {@link KvStore#heads}. */
  List<KeyHead> first(Namespace namespace, KeyRange range, int max) throws StoreDamage {
    Search search = new Search(namespace, range, max);
    while (!search.isDone()) {
      search.take(search.nextSlice().look());
    }
    List<KeyHead> heads =
        new ArrayList<>(
            new WalkCursor(recent.walk(namespace, RowKind.DATA, range.from())).heads(range, max));
    heads.addAll(search.found);
    heads.sort(Comparator.comparing(KeyHead::key, KeyOrder.UNSIGNED));
    return heads.subList(0, Math.min(max, heads.size()));
  }

  /** See {@link KvStore#fetchHeads}. */
  void prepare(Namespace namespace, KeyRange range, int max, Runnable then) {
    new Search(namespace, range, max).goOn(then);
  }

  private void keep(Search search) {
    Start start = new Start(search.namespace, search.range.from());
    long bytes = OBJECT_BYTES + start.key().size();
    for (KeyHead each : search.found) {
      bytes += OBJECT_BYTES + each.key().size();
    }
    drop(start);
    while (!kept.isEmpty() && keptBytes + bytes > KEPT_BYTES_MAX) {
      drop(kept.keySet().iterator().next());
    }
    keptBytes += bytes;
    kept.put(start, new Kept(search, bytes, loop.schedule(KEPT_NANOS, () -> drop(start))));
  }

  private void drop(Start start) {
    Kept old = kept.remove(start);
    if (old != null) {
      keptBytes -= old.bytes();
      old.expiry().cancel();
    }
  }

  /**
   * A search in the files of one checkpoint. It leaves out the keys that memory overrides, which
   * memory goes on doing until the next checkpoint.
   */
  private final class Search {
    private final Checkpoint view = files.newest();
    private final KeyGaps.Finder finder = gaps.new Finder(RowKind.DATA);
    private final Namespace namespace;
    private final KeyRange range;
    private final int max;
    private final List<KeyHead> found = new ArrayList<>();
    private Optional<KeyRange> unread;
    private int hidden;

    Search(Namespace namespace, KeyRange range, int max) {
      this.namespace = namespace;
      this.range = range;
      this.max = max;
      boolean hasFiles = !view.layers().isEmpty() && !recent.hidesFiles(namespace);
      this.unread = hasFiles ? Optional.of(range) : Optional.empty();
      Kept earlier = kept.get(new Start(namespace, range.from()));
      // SAFETY heads-of-one-checkpoint: a newer one has taken rows out of memory
      if (earlier != null && earlier.search().view == view) {
        resume(earlier.search());
      }
    }

    private void resume(Search earlier) {
      if (earlier.range.omitsLockKeys() != range.omitsLockKeys()) {
        return;
      }
      if (earlier.range.equals(range)
          || (!range.to().isEmpty() && earlier.range.isBelowEnd(range.to()))) {
        earlier.found.stream().filter(each -> range.isBelowEnd(each.key())).forEach(this::add);
        unread = earlier.unread.map(KeyRange::from).filter(range::isBelowEnd).map(range::atOrAfter);
      }
    }

    boolean isDone() {
      return unread.isEmpty() || found.size() >= max;
    }

    /** Slices grow while memory overrides their keys, up to the limits of a {@link OnDiskPage}. */
    FileReads.Look<OnDiskPage> nextSlice() {
      KeyRange rest = unread.orElseThrow();
      PageQuery query = new PageQuery(rest, max - found.size() + hidden, Integer.MAX_VALUE, 0);
      RangeSet<RowKey> known = gaps.known();
      return () ->
          OnDiskPage.read(view, known, List.of(namespace), query, rest, 1, OnDiskPage.KEYS_MAX);
    }

    void take(OnDiskPage slice) {
      List<OnDiskRow> rows = finder.shown(slice, range);
      hidden += slice.entries().size() - rows.size();
      for (OnDiskRow each : rows) {
        each.row().head().ifPresent(head -> add(new KeyHead(each.key(), head)));
      }
      unread = slice.unread();
    }

    private void add(KeyHead each) {
      // SAFETY memory-hides-heads: a row in files may have been changed or deleted since
      if (recent.hidesFiles(namespace, RowKind.DATA, each.key())) {
        hidden++;
      } else {
        found.add(each);
      }
    }

    /** Does a bounded amount of work in each turn of the loop. */
    void goOn(Runnable then) {
      if (files.isClosed() || files.isFull()) {
        then.run();
      } else if (files.newest() != view) {
        prepare(namespace, range, max, then);
      } else if (!isDone()) {
        read(then);
      } else if (recent.order(namespace, RowKind.DATA, RecentRows.ORDERED_MAX)
          == RecentRows.ORDERED_MAX) {
        loop.execute(() -> goOn(then));
      } else {
        keep(this);
        then.run();
      }
    }

    private void read(Runnable then) {
      files.look(
          nextSlice(),
          slice -> {
            take(slice);
            goOn(then);
          },
          then);
    }
  }
}
