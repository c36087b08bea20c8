package io.flotilla.shardkv.move;

import io.flotilla.base.runtime.Timeout;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The progress of one shard's export. There is one per shard, however often it is woken. Owned by
 * the loop.
 */
final class ShardExport {
  final Place place;
  Optional<Timeout> timer = Optional.empty();
  int waits;

  /** How long the destination took for the last piece. */
  long tripNanos;

  /** When the last response arrived. */
  long heardAtNanos;

  /** When it was last frozen; empty if it never was. */
  OptionalLong frozenAtNanos = OptionalLong.empty();

  /** How often the pause would have been too long. */
  int refusals;

  /** How often its freeze has waited for a cut. */
  int postponements;

  boolean isTrimming;

  ShardExport(Place place) {
    this.place = place;
  }

  /** A shard of a group. */
  record Place(int gid, int shard) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
      int byGroup = Integer.compare(gid, other.gid);
      return byGroup != 0 ? byGroup : Integer.compare(shard, other.shard);
    }
  }
}
