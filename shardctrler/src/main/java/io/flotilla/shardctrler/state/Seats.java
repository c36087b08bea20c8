package io.flotilla.shardctrler.state;

import io.flotilla.base.shard.GroupMembers;

/**
 * The nodes that hold the controller. The controller is in no shard map, but its members change
 * like those of any other group.
 *
 * <p>A rebuilt controller is a new incarnation of the group. It numbers its seats, maps and moves
 * from {@link #firstNumber}, above every number that an earlier one can have used.
 *
 * @param version grows with each change, of addresses too, so that a late message is recognized
 * @param members the replicas of the controller's own group
 */
public record Seats(long version, GroupMembers members) {
  /** The controller's group id. */
  public static final int GID = 0;

  /** The incarnation that {@code init} creates. */
  public static final long INCARNATION = 1;

  /** A rebuilt controller with fewer replicas adds one on each node that registers. */
  public static final int REBUILT_SIZE = 3;

  /** Decimal, because operators read map versions and type move ids. */
  private static final long NUMBERS_PER_INCARNATION = 1_000_000_000_000L;

  /** Where the versions and ids of the controller with this incarnation start. */
  public static long firstNumber(long incarnation) {
    return (incarnation - INCARNATION) * NUMBERS_PER_INCARNATION;
  }

  /** The incarnation of the controller that issued this version of the seats. */
  public static long incarnationOf(long version) {
    return INCARNATION + version / NUMBERS_PER_INCARNATION;
  }
}
