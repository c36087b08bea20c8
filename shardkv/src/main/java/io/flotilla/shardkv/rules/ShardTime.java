package io.flotilla.shardkv.rules;

/**
 * The replicated time of a shard. Times are milliseconds since 1970.
 *
 * @param now the highest time that a command has carried
 * @param nextDue no row is due before this time; {@link #NEVER} if no row has a deadline
 * @param lastLease the id of the newest lease
 */
public record ShardTime(long now, long nextDue, long lastLease) {
  /** After all deadlines. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The time of a shard that has never used expiry. */
  public static final ShardTime UNUSED = new ShardTime(0, NEVER, 0);

  /** Whether a row may have a deadline. */
  public boolean hasDeadlines() {
    return nextDue != NEVER;
  }

  ShardTime advancedTo(long time) {
    // SAFETY time-never-goes-back: a new leader's clocks may be behind
    if (time <= now) {
      return this;
    }
    return new ShardTime(time, nextDue, lastLease);
  }

  ShardTime dueAt(long time) {
    return new ShardTime(now, time, lastLease);
  }

  /** Ids follow the time, so that a shard recovered from an old copy does not use one again. */
  ShardTime withNewLease() {
    return new ShardTime(now, nextDue, Math.max(lastLease + 1, now));
  }
}
