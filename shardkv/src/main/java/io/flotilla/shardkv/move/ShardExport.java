package io.flotilla.shardkv.move;

import io.flotilla.base.runtime.Timeout;
import io.flotilla.shardkv.service.replica.GroupShard;
import java.util.Optional;

/**
 * The progress of one shard's export. There is one per shard, however often it is woken. Owned by
 * the loop.
 */
final class ShardExport {
  final GroupShard place;
  Optional<Timeout> timer = Optional.empty();
  int waits;

  /** How long the destination took for the last piece. */
  long tripNanos;

  /** When the last response arrived. */
  long heardAtNanos;

  /** How often the pause would have been too long. */
  int refusals;

  /** How often its freeze has waited for a cut. */
  int postponements;

  /** The move for whose freeze the replicas were found to agree; 0 for none. */
  long comparedMove;

  boolean isTrimming;

  /** Whether changes have left no room for new rows in the last piece. */
  boolean isOutrun;

  /** Whether the next piece counts against the copy rate. */
  boolean isLimited;

  /** The pieces that are not answered yet. */
  int underWay;

  /** The end of the last piece under way; empty if no piece may follow before the answers. */
  Optional<Exporter.Heard> ahead = Optional.empty();

  ShardExport(GroupShard place) {
    this.place = place;
  }
}
