package io.flotilla.shardkv.watch;

import java.util.Arrays;
import java.util.List;

/**
 * The changes of the newest page that their segments do not list yet. Listing a change at once
 * would cost each write several cache misses, although mostly nobody watches. Listed together, the
 * changes of a shard share those misses. A segment has them listed before it answers a question.
 * Owned by the loop.
 */
final class UnindexedChanges {
  private Segment[] segments = new Segment[1];
  private long[] versions = new long[1];
  private long[] addresses = new long[1];
  private int count;
  private List<Segment> ofPage = List.of();

  /** Begins the next page, after {@link #list}. Its segments are added to the given list. */
  void turnTo(List<Segment> segmentsOfPage) {
    ofPage = segmentsOfPage;
  }

  void add(Segment segment, long version, long address) {
    if (count == segments.length) {
      segments = Arrays.copyOf(segments, 2 * count);
      versions = Arrays.copyOf(versions, 2 * count);
      addresses = Arrays.copyOf(addresses, 2 * count);
    }
    segments[count] = segment;
    versions[count] = version;
    addresses[count++] = address;
  }

  /** Gives each change to its segment. */
  void list() {
    for (int i = 0; i < count; i++) {
      if (segments[i].add(versions[i], addresses[i])) {
        ofPage.add(segments[i]);
      }
    }
    count = 0;
  }
}
