package io.flotilla.shardkv.rules.state;

/**
 * The replicated time of a shard. Times are milliseconds since 1970.
 *
 * @param now the highest time that a command has carried since it was last set back
 * @param nextDue no row is due before this time; {@link #NEVER} if no row has a deadline
 * @param lastLease the id of the newest lease
 * @param provisionalUntil no provisional TTL starts after this time; 0 if there never was one
 */
public record ShardTime(long now, long nextDue, long lastLease, long provisionalUntil) {
  /** After all deadlines. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The time of a shard that has never used expiry. */
  public static final ShardTime UNUSED = new ShardTime(0, NEVER, 0, 0);

  /**
   * A time that is further ahead of the voters' clocks is set back. A nearer one waits for them.
   */
  public static final long AHEAD_MILLIS_MAX = 60_000;

  /** A provisional TTL may start this far in the future, because readings of clocks vary. */
  private static final long START_MILLIS_MAX = 100;

  /** Whether a provisional TTL may start in the future, so that it must be started again. */
  public boolean hasLateStart(TimeBounds clocks) {
    return clocks.isKnown() && provisionalUntil > latestStart(clocks);
  }

  /** The latest time at which a TTL that was given before these clocks were read may start. */
  public long latestStart(TimeBounds clocks) {
    return Math.max(now, clocks.latest()) + START_MILLIS_MAX;
  }

  /** Whether clocks that were wrong have left this time behind. */
  public boolean isFarAheadOf(TimeBounds clocks) {
    return clocks.isKnown() && now - clocks.latest() > AHEAD_MILLIS_MAX;
  }

  /** Whether a row may have a deadline. */
  public boolean hasDeadlines() {
    return nextDue != NEVER;
  }

  /** Whether the shard may hold a lease. */
  public boolean mayHaveLeases() {
    return lastLease != 0 && hasDeadlines();
  }

  public ShardTime advancedTo(long time) {
    // SAFETY time-never-goes-back: a new leader's clocks may be behind
    if (time <= now) {
      return this;
    }
    return setTo(time);
  }

  public ShardTime setTo(long time) {
    return new ShardTime(time, nextDue, lastLease, provisionalUntil);
  }

  public ShardTime dueBy(long time) {
    return dueAt(Math.min(nextDue, time));
  }

  public ShardTime dueAt(long time) {
    return new ShardTime(now, time, lastLease, provisionalUntil);
  }

  public ShardTime provisionalTo(long time) {
    return new ShardTime(now, nextDue, lastLease, time);
  }

  /** Ids follow the time, so that a shard recovered from an old copy does not use one again. */
  public ShardTime withNewLease() {
    // SAFETY lease-ids-are-new: an old owner would renew or revoke the lease of another
    return new ShardTime(now, nextDue, Math.max(lastLease + 1, now), provisionalUntil);
  }
}
