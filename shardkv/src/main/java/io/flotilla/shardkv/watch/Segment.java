package io.flotilla.shardkv.watch;

import io.flotilla.base.check.Check;

/**
 * Every change of a shard after version {@link #from}, up to {@link #to}, as one replica applied
 * it.
 */
final class Segment {
  final int shard;
  private final UnindexedChanges arrivals;
  private final AscendingLongs addresses = new AscendingLongs();
  private long from;
  private boolean isOpen = true;

  Segment(int shard, long from, UnindexedChanges arrivals) {
    this.arrivals = arrivals;
    this.shard = shard;
    this.from = from;
  }

  long from() {
    return from;
  }

  long to() {
    arrivals.list();
    return from + addresses.size();
  }

  /** Whether it holds the change that follows {@code position}. */
  boolean continues(long position) {
    return from <= position && position < to();
  }

  /** Whether the change that follows {@code position} is the next one that it gets. */
  boolean awaits(long position) {
    return isOpen && position == to();
  }

  /** Where the {@link History} keeps a change. */
  long addressOf(long version) {
    arrivals.list();
    return addresses.get((int) (version - from - 1));
  }

  /** Lists the next change. Returns whether it is the segment's first one in its page. */
  boolean add(long version, long address) {
    int size = addresses.size();
    Check.that(version == from + size + 1, "a version was taken without a change of a key");
    addresses.add(address);
    return size == 0 || addresses.get(size - 1) >>> Integer.SIZE != address >>> Integer.SIZE;
  }

  void dropBelow(long address) {
    int count = 0;
    while (count < addresses.size() && addresses.get(count) < address) {
      count++;
    }
    addresses.removeFirst(count);
    from += count;
  }

  void close() {
    isOpen = false;
  }

  /** Whether it holds nothing and never will. */
  boolean isSpent() {
    return !isOpen && to() == from;
  }
}
