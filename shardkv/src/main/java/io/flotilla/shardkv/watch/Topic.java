package io.flotilla.shardkv.watch;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The polls that wait for one key or prefix in one replica. For a key, it also lists the latest
 * versions, so that watchers between two polls need not compare the shard's changes again.
 */
final class Topic {
  private static final int VERSIONS_MAX = 256;

  final Set<Poll> waiting = new LinkedHashSet<>();
  int unusedTicks;
  private final AscendingLongs versions = new AscendingLongs();

  /** All versions of the key above this one are listed. */
  private long listedAfter;

  Topic(long counter) {
    this.listedAfter = counter;
  }

  void changed(long version) {
    if (versions.size() == VERSIONS_MAX) {
      // SAFETY list-starts-after-dropped: a watcher behind the list would skip the dropped version
      listedAfter = versions.get(0);
      versions.removeFirst(1);
    }
    versions.add(version);
  }

  boolean lists(long position) {
    return position >= listedAfter;
  }

  /** The key's first version after a listed position, or {@link Long#MAX_VALUE}. */
  long versionAfter(long position) {
    int index = versions.countBelow(position + 1);
    return index < versions.size() ? versions.get(index) : Long.MAX_VALUE;
  }
}
