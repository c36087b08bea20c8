package io.flotilla.shardkv.group;

import io.flotilla.shardkv.store.PageRow;
import java.util.List;

/**
 * One page of a scan over shards of a group.
 *
 * @param rows in the order of the scan
 * @param more whether there may be rows after the last of these
 * @param covered the requested shards that are served here; all rows come from these
 * @param counters the modification counter of each covered shard when the rows were chosen
 */
public record ScanPage(
    List<PageRow> rows, boolean more, List<Integer> covered, List<Long> counters) {
  public ScanPage {
    rows = List.copyOf(rows);
    covered = List.copyOf(covered);
    counters = List.copyOf(counters);
  }

  /** A page that no watch starts from. */
  public ScanPage(List<PageRow> rows, boolean more, List<Integer> covered) {
    this(rows, more, covered, List.of());
  }
}
