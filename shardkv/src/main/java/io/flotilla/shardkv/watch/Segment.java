package io.flotilla.shardkv.watch;

/**
 * Every change of a shard after version {@link #from}, up to {@link #to}, as one replica applied
 * it.
 */
final class Segment {
  final int shard;
  private final AscendingLongs addresses = new AscendingLongs();
  private long from;
  private long lastEntry = -1;
  private boolean isOpen = true;

  Segment(int shard, long from) {
    this.shard = shard;
    this.from = from;
  }

  long from() {
    return from;
  }

  long to() {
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
    return addresses.get((int) (version - from - 1));
  }

  /** Notes the log entry of the next change. Returns whether the last change was of it too. */
  boolean joins(long entry) {
    boolean isSame = entry == lastEntry;
    lastEntry = entry;
    return isSame;
  }

  void add(long address) {
    addresses.add(address);
  }

  void dropBelow(long address) {
    int count = addresses.countBelow(address);
    addresses.removeFirst(count);
    from += count;
  }

  void close() {
    isOpen = false;
  }

  /** Whether it holds nothing and never will. */
  boolean isSpent() {
    return !isOpen && addresses.size() == 0;
  }
}
