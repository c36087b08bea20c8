package io.flotilla.shardkv.store.checkpoint;

import io.flotilla.shardkv.store.table.FileEntry;
import io.flotilla.shardkv.store.table.TableEntry;
import io.flotilla.shardkv.store.table.TableEntry.Share;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Says which dead bytes in the files of a checkpoint are worth reclaiming. Pure. */
public final class DeadSpace {
  /** When space is short, dead entries are worth copying this multiple of live ones. */
  public static final int COPIED_PER_DEAD_MAX = 32;

  private DeadSpace() {}

  /** Whether a sweep replaces a table. */
  public static boolean isWorthACopy(long deadBytes, long keptBytes) {
    return deadBytes * COPIED_PER_DEAD_MAX > keptBytes;
  }

  /** The bytes that no table refers to, in the files that are worth emptying. */
  public static long wastedBytes(List<TableEntry> tables) {
    return wasteful(tables).stream().mapToLong(DeadSpace::deadBytes).sum();
  }

  /** The files that are worth emptying, each with what all tables use of it. */
  public static List<Share> wasteful(List<TableEntry> tables) {
    Map<FileEntry, Long> used = new LinkedHashMap<>();
    for (TableEntry table : tables) {
      table.values().forEach(share -> used.merge(share.file(), share.usedBytes(), Long::sum));
    }
    List<Share> files = new ArrayList<>();
    used.forEach((file, bytes) -> files.add(new Share(file, bytes)));
    files.removeIf(share -> !isWorthACopy(deadBytes(share), share.usedBytes()));
    return files;
  }

  private static long deadBytes(Share share) {
    return share.file().bytes() - share.usedBytes();
  }
}
