package io.flotilla.deploy.data.imports.redis;

import com.google.common.collect.BoundType;
import com.google.common.collect.TreeMultiset;
import java.util.concurrent.TimeUnit;

/**
 * Counts the keys of one pass by the second in which they expire. One thread.
 *
 * <p>A replica gets each expiry from its master as a delete, so its counters cannot tell it from a
 * client's. But if nothing else was written, two passes find equally many keys that outlive both,
 * unless a client has deleted one. A deleted key that is due by then has left the copy too.
 */
final class Deadlines {
  /** Later deadlines are counted together, which bounds the memory. */
  private static final long HORIZON_SECONDS = TimeUnit.DAYS.toSeconds(1);

  private final TreeMultiset<Long> seconds = TreeMultiset.create();
  private long lasting;

  void add(SourceKey.End end) {
    long second = TimeUnit.MILLISECONDS.toSeconds(end.atMillis());
    long now = TimeUnit.MILLISECONDS.toSeconds(end.sourceMillis().getAsLong());
    if (end.atMillis() == 0 || second > now + HORIZON_SECONDS) {
      lasting++;
    } else {
      seconds.add(second);
    }
  }

  /** How many of the keys cannot have expired by this time of the source. */
  long outliving(long millis) {
    long second = TimeUnit.MILLISECONDS.toSeconds(millis + SourceKey.End.SKEW_MILLIS);
    return lasting + seconds.tailMultiset(second, BoundType.OPEN).size();
  }
}
