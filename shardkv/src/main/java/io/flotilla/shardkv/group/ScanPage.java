package io.flotilla.shardkv.group;

import io.flotilla.shardkv.store.PageRow;
import java.util.List;

/**
 * One page of a scan over shards of a group.
 *
 * @param rows by ascending key
 * @param more whether there may be rows after the last of these
 * @param covered the requested shards that are served here; all rows come from these
 */
public record ScanPage(List<PageRow> rows, boolean more, List<Integer> covered) {
  public ScanPage {
    rows = List.copyOf(rows);
    covered = List.copyOf(covered);
  }
}
