package io.flotilla.shardkv.store;

import io.flotilla.raft.StateMachine.Thrift;
import io.flotilla.shardkv.store.LayerEntry.NamespaceEntry;
import io.flotilla.shardkv.store.table.TableFile;
import java.util.List;

/** Decides when layers are merged, balancing read, space and write amplification. Pure. */
final class MergeRules {
  /** The maximum number of delta layers above the oldest layer. */
  static final int DELTAS_MAX = 4;

  /**
   * A checkpoint absorbs layers of up to this multiple of its own size; more would take too long.
   */
  private static final int TIMES_LARGER = 5;

  /** The same for the oldest layer, if absorbing it saves a merge. */
  private static final int OLDEST_TIMES_LARGER = 7;

  /** A smaller delta wastes much of its file, which consists of whole pages. */
  private static final int DELTA_BYTES_MIN = 16 * TableFile.PAGE_BYTES;

  /** All layers are merged when one in this many rows of the oldest may be stale. */
  private static final int STALE_SHARE = 4;

  /** A disk that is too full for merges leaves up to this many layers. */
  static final int LAYERS_WITHOUT_SPACE_MAX = 12;

  /** What a table takes for an entry, beside its key and value. */
  private static final int ENTRY_BYTES = 32;

  /** A table takes at most this part of the free space, so that a sweep has room for its copy. */
  private static final int TABLE_SHARE = 32;

  /** When space is short, dead entries are worth copying this multiple of live ones. */
  private static final int COPIED_PER_DEAD_MAX = 32;

  private MergeRules() {}

  /** The estimated size in tables of entries whose keys and values have {@code bytes} in all. */
  static long size(long entries, long bytes) {
    return entries * ENTRY_BYTES + bytes;
  }

  /** The size at which the next table ends. */
  static long tableBytes(long bytesMax, long freeBytes) {
    return Math.min(bytesMax, Math.max(DELTA_BYTES_MIN, freeBytes / TABLE_SHARE));
  }

  /**
   * How many of the newest {@code wanted} layers can be rewritten within {@code roomBytes}. A layer
   * below a page always can, because that takes less than a file of its own.
   */
  static int fitting(List<LayerEntry> layers, int wanted, long roomBytes) {
    int count = 0;
    long bytes = 0;
    while (count < wanted) {
      bytes += layers.get(count).size();
      boolean isTooLarge = bytes > Math.max(roomBytes, TableFile.PAGE_BYTES);
      // SAFETY layers-are-bounded: a manifest with too many layers is unreadable
      if (isTooLarge && layers.size() - count < LAYERS_WITHOUT_SPACE_MAX) {
        break;
      }
      count++;
    }
    return count;
  }

  /** Whether a manifest has room for a checkpoint on top of so many reserved layers. */
  static boolean mayReserve(int layers) {
    return layers < ManifestCodec.LAYERS_MAX;
  }

  /** Whether a sweep is due. Under load it is rare, because checkpoints then bring on merges. */
  static boolean isWasteful(long deadBytes, long liveBytes, Thrift thrift, StoreSizes sizes) {
    return deadBytes
        > switch (thrift) {
          case BUSY -> Math.max(liveBytes, sizes.fileBytes());
          case QUIET -> Math.max(liveBytes / 2, 16 * sizes.smallBytes());
          case URGENT -> Math.max(liveBytes / COPIED_PER_DEAD_MAX, sizes.smallBytes());
        };
  }

  /** Whether a sweep replaces a table. */
  static boolean isWorthACopy(long deadBytes, long keptBytes) {
    return deadBytes * COPIED_PER_DEAD_MAX > keptBytes;
  }

  /**
   * How many of {@code layers}, newest first, the next checkpoint absorbs.
   *
   * @param freshBytes the size of the checkpoint's own changes
   * @param merging the number of oldest layers reserved by a running merge
   */
  static int absorbed(List<LayerEntry> layers, long freshBytes, int merging) {
    if (layers.isEmpty()) {
      return 0;
    }
    LayerEntry oldest = layers.get(layers.size() - 1);
    long deltaBytes = layers.stream().mapToLong(LayerEntry::rowBytes).sum() - oldest.rowBytes();
    if (merging == 0
        && oldest.fileBytes() <= OLDEST_TIMES_LARGER * freshBytes
        && isMuch(deltaBytes + freshBytes, oldest.rowBytes())) {
      // A new delta would be merged at once.
      return layers.size();
    }
    // Each checkpoint rewrites what it absorbs, but more layers cause more merges of all deltas.
    // The sum of both costs is least near the geometric mean of their sizes.
    double rowBytesMax = Math.max(DELTA_BYTES_MIN, Math.sqrt((double) freshBytes * deltaBytes));
    // One layer is reserved for checkpoints written during a merge.
    int placesMax = merging > 0 ? DELTAS_MAX + 1 : DELTAS_MAX;
    long bytes = 0;
    long rowBytes = 0;
    int count = 0;
    while (count < layers.size() - merging) {
      bytes += layers.get(count).fileBytes();
      rowBytes += layers.get(count).rowBytes();
      boolean isTooLarge = bytes > TIMES_LARGER * freshBytes || rowBytes > rowBytesMax;
      if (isTooLarge && layers.size() - count < placesMax) {
        break;
      }
      count++;
    }
    return count;
  }

  /**
   * How many of {@code layers}, newest first, to merge in the background: all if much of the oldest
   * is stale, the deltas if they are near their limit, otherwise none.
   */
  static int due(List<LayerEntry> layers) {
    if (isStale(layers)) {
      return layers.size();
    }
    int deltas = layers.size() - 1;
    return deltas >= DELTAS_MAX - 1 ? deltas : 0;
  }

  private static boolean isStale(List<LayerEntry> layers) {
    long staleRows = 0;
    long staleBytes = 0;
    long rows = 0;
    long bytes = 0;
    for (int i = 0; i < layers.size(); i++) {
      boolean isOldest = i == layers.size() - 1;
      for (NamespaceEntry entry : layers.get(i).namespaces()) {
        if (isOldest && !isHidden(layers.subList(0, i), entry)) {
          rows += entry.rows();
          bytes += entry.bytes();
        } else {
          staleRows += entry.rows() + entry.removed();
          staleBytes += entry.bytes();
        }
      }
    }
    return isMuch(staleRows, rows) || (staleRows > 0 && staleBytes * STALE_SHARE >= bytes);
  }

  /** Whether enough is stale to justify rewriting the rest. */
  static boolean isMuch(long stale, long live) {
    return stale > 0 && stale * STALE_SHARE >= live;
  }

  private static boolean isHidden(List<LayerEntry> newer, NamespaceEntry entry) {
    return newer.stream()
        .flatMap(layer -> layer.namespaces().stream())
        .anyMatch(each -> each.hidesBelow() && each.namespace().equals(entry.namespace()));
  }
}
