package io.flotilla.shardkv.view;

import io.flotilla.internal.v1.PinOrder;
import io.flotilla.shardkv.group.PinnedGroup;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The part of one view that this node keeps. Owned by the loop. */
final class HeldView {
  /** Where the states of a view come from. */
  enum Kind {
    /** The groups that this node led at a cut. */
    CUT,
    /** One group by itself, for a backup. */
    GROUP,
    /** One replica of a group that has lost its majority. */
    SALVAGE
  }

  final Kind kind;
  final PinOrder order;

  /** This node's wall clock at the cut. */
  final long timeMillis;

  /** By gid; empty while the group writes the checkpoint. */
  final TreeMap<Integer, Optional<PinnedGroup>> groups = new TreeMap<>();

  long endNanos;

  HeldView(Kind kind, PinOrder order, long timeMillis, long endNanos) {
    this.kind = kind;
    this.order = order;
    this.timeMillis = timeMillis;
    this.endNanos = endNanos;
  }

  /** The groups that can be read. */
  Stream<PinnedGroup> pinned() {
    return groups.values().stream().flatMap(Optional::stream);
  }

  /** The group that served {@code shard} at the cut, if it is here and can be read. */
  Optional<PinnedGroup> groupOf(int shard) {
    return pinned()
        .filter(group -> group.holds(shard) && group.shard(shard).phase().serves())
        .findFirst();
  }

  /** A group that cannot be read yet. */
  Optional<Integer> unwritten() {
    return groups.entrySet().stream()
        .filter(group -> group.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
