package io.flotilla.client.cut;

import java.util.List;

/**
 * A cut at which the groups keep their state. Not for applications.
 *
 * @param pin the id of the pin in each group; 0 if no pins were ordered
 * @param groups the groups that hold a pin, by gid; together they have each shard once
 */
public record PinnedCut(Cut cut, long pin, List<Group> groups) {
  /**
   * One group at the cut.
   *
   * @param node the id of its leader, which holds the pin
   * @param address that node's client address
   * @param index the end of its log, all of which was applied
   * @param shards those that it served, ascending
   */
  public record Group(
      int gid, int node, String address, long term, long index, List<Integer> shards) {}
}
