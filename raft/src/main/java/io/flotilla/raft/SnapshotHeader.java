package io.flotilla.raft;

/**
 * The metadata of a checkpoint or snapshot.
 *
 * @param position the last entry it contains
 * @param membership the group's membership as of that entry
 */
public record SnapshotHeader(LogPosition position, Membership membership) {
  /** The state before any entry. */
  public static final SnapshotHeader NONE = new SnapshotHeader(LogPosition.ZERO, Membership.NONE);
}
