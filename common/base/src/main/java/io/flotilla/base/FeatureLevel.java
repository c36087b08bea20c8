package io.flotilla.base;

/**
 * What the replicated logs and the stored state of a cluster may contain.
 *
 * <p>A release understands every level up to its {@link #LATEST}. A cluster uses one level. It
 * starts at the highest that its first controllers announce, rises when an operator finishes an
 * upgrade, and never falls. A command or row format that an older release cannot apply belongs to a
 * new level: an older replica would skip it and hold another state than the others.
 */
public final class FeatureLevel {
  /** Release 0.1.0, whose nodes announce nothing. */
  public static final int FIRST = 1;

  /** Release 0.3.0: users, expiry, transactions, increments and conditional deletes. */
  public static final int THIRD = 3;

  /**
   * Release 0.4.0: cuts with their feeds, views and backups, range deletes, increments and ranges
   * in transactions, compressed files, and several nodes in one process.
   */
  public static final int FOURTH = 4;

  /** Release 0.5.0: the commands that docs/run/upgrades.md lists for this level. */
  public static final int FIFTH = 5;

  /** Release 0.6.0: the commands that docs/run/upgrades.md lists for this level. */
  public static final int SIXTH = 6;

  /** Release 0.7.0: the commands that docs/run/upgrades.md lists for this level. */
  public static final int SEVENTH = 7;

  /** The highest level of this release. */
  public static final int LATEST = SEVENTH;

  /** What to do about a refusal for a level that is too low. */
  public static final String ADVICE = "upgrade all nodes, and run 'ctl upgrade finish'";

  private FeatureLevel() {}

  /** The level in another node's message; {@code announced} is 0 if the message has none. */
  public static int of(int announced) {
    return Math.max(FIRST, announced);
  }
}
