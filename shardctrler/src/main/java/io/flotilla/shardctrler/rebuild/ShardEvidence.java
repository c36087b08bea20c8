package io.flotilla.shardctrler.rebuild;

import io.flotilla.base.shard.ShardEntry;
import io.flotilla.internal.v1.ShardReport;
import io.flotilla.internal.v1.ShardStatus;
import io.flotilla.shardctrler.command.MoveStats;
import io.flotilla.shardctrler.state.Move;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Finds the owner, epoch and unfinished move of one shard. Pure.
 *
 * <p>Each map entry, and each state of the shard in a group, proves one decision of the lost
 * controller: an owner under an epoch. The highest epoch wins. A later decision that no group has
 * applied had no effect, and the fence keeps it from having one.
 */
final class ShardEvidence {
  private static final String ABORTED = "aborted before the controller was rebuilt";

  private final int shard;
  private final SortedMap<Integer, GroupView> groups;
  private final int mappedTarget;

  /** The groups that are in a move of this shard, by gid. */
  private final TreeMap<Integer, ShardReport> moving = new TreeMap<>();

  private int owner;
  private long epoch;
  private long fence;

  ShardEvidence(int shard, ShardEntry mapped, SortedMap<Integer, GroupView> groups) {
    this.shard = shard;
    this.groups = groups;
    this.mappedTarget = mapped.target();
    this.owner = mapped.owner();
    this.epoch = mapped.epoch();
  }

  void add(int gid, ShardReport report) {
    fence = Math.max(fence, report.getFence());
    switch (report.getState()) {
      case SERVING -> decided(gid, report.getEpoch());
      case ABSENT -> decided(report.getForwardGid(), report.getForwardEpoch());
      default -> {
        decided(isSource(report) ? gid : report.getPeer(), report.getMoveEpoch() - 1);
        moving.put(gid, report);
      }
    }
  }

  private void decided(int gid, long underEpoch) {
    // SAFETY groups-outrank-the-map: the newest map may lack a move that groups have completed
    if (underEpoch > epoch) {
      owner = groups.containsKey(gid) ? gid : 0;
      epoch = underEpoch;
    }
  }

  /** The shard's entry in the rebuilt map. Only a move that has begun keeps its target. */
  ShardEntry entry() {
    Optional<Move> move = move();
    if (move.isPresent() && move.get().phase() == Move.Phase.COPY) {
      return new ShardEntry(move.get().to(), owner, epoch);
    }
    long highest = Math.max(Math.max(epoch, fence), move.map(Move::commandEpoch).orElse(0L));
    if (owner != 0) {
      return new ShardEntry(owner, owner, highest);
    }
    return possibleOwner()
        .map(gid -> new ShardEntry(gid, gid, highest + 1))
        .orElse(new ShardEntry(mappedTarget, 0, highest));
  }

  /**
   * A shard without a known owner may have rows on a replica that is off now. It must not start
   * empty unless the recovery of that group finds none.
   */
  private Optional<Integer> possibleOwner() {
    return groups.values().stream()
        .filter(GroupView::mayOwnUnreportedShards)
        .map(GroupView::gid)
        .min(Comparator.comparing(gid -> gid != mappedTarget));
  }

  /** A shard has one move at a time. An older one appears only in the report of a lost group. */
  Optional<Move> move() {
    return moving.entrySet().stream()
        .max(Comparator.comparingLong(each -> each.getValue().getMoveEpoch()))
        .map(newest -> moveOf(newest.getKey(), newest.getValue()));
  }

  private Move moveOf(int gid, ShardReport report) {
    int from = isSource(report) ? gid : report.getPeer();
    int to = isSource(report) ? report.getPeer() : gid;
    Move.Phase phase = phaseOf(report, from, to);
    boolean isDecided = phase != Move.Phase.COPY;
    return new Move(
        report.getMove(),
        shard,
        from,
        incarnationOf(from),
        to,
        incarnationOf(to),
        report.getMoveEpoch(),
        phase,
        isDecided && isDone(from),
        isDecided && isDone(to),
        phase == Move.Phase.ABORTED ? ABORTED : "",
        MoveStats.NONE);
  }

  private Move.Phase phaseOf(ShardReport report, int from, int to) {
    if (epoch < report.getMoveEpoch() && owner == from && groups.containsKey(to)) {
      return Move.Phase.COPY;
    }
    // The reporting group keeps the shard if it is the owner, and lets it go otherwise.
    boolean isCommitted = isSource(report) ? owner != from : owner == to;
    return isCommitted ? Move.Phase.COMMITTED : Move.Phase.ABORTED;
  }

  /** Whether the group needs no command to end its part of the move. */
  private boolean isDone(int gid) {
    GroupView group = groups.get(gid);
    return group == null || (group.health() == GroupView.Health.LED && !moving.containsKey(gid));
  }

  private long incarnationOf(int gid) {
    return Optional.ofNullable(groups.get(gid)).map(GroupView::incarnation).orElse(0L);
  }

  private static boolean isSource(ShardReport report) {
    return report.getState() == ShardStatus.State.EXPORTING
        || report.getState() == ShardStatus.State.FROZEN;
  }
}
