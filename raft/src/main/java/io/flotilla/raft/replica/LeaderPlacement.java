package io.flotilla.raft.replica;

import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.Membership;
import io.flotilla.raft.core.RaftCore;
import io.flotilla.raft.transport.PeerLinks;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/** Gives {@link LeaderChoice} the facts of one replica. Owned by the loop. */
public final class LeaderPlacement {
  private static final long MILLI = 1_000_000;

  /** Ticks between two checks. */
  private static final int TICKS_BETWEEN = 20;

  private final int home;
  private final IntPredicate isSlow;
  private final IntUnaryOperator zoneRank;
  private final PeerLinks links;
  private final Function<Membership, GroupDisks> disks;
  private final long tickNanos;
  private long term;
  private long ticksLed;
  private long termAskedFor;

  /**
   * The placement of one replica.
   *
   * @param home the preferred leader's node, 0 for none
   * @param isSlow whether a peer is slow
   * @param zoneRank of a peer; negative if its zone is a better leader zone than this node's
   * @param links provide the peers' write delays
   * @param disks provides how full the members' disks are
   */
  public LeaderPlacement(
      int home,
      IntPredicate isSlow,
      IntUnaryOperator zoneRank,
      PeerLinks links,
      Function<Membership, GroupDisks> disks,
      long tickNanos) {
    this.home = home;
    this.isSlow = isSlow;
    this.zoneRank = zoneRank;
    this.links = links;
    this.disks = disks;
    this.tickNanos = tickNanos;
  }

  /** This leader was explicitly requested: no transfer to the home node in term {@code led}. */
  void stay(long led) {
    termAskedFor = led;
  }

  /** Counts a tick; returns the home node if a transfer there is due. */
  Optional<Integer> tick(RaftCore core) {
    GroupStatus status = core.status();
    if (!status.isLeader() || status.term() != term) {
      term = status.term();
      ticksLed = 0;
      return Optional.empty();
    }
    if (++ticksLed % TICKS_BETWEEN != 0) {
      return Optional.empty();
    }
    Optional<Integer> successor =
        LeaderChoice.home(
            ticksLed * tickNanos / MILLI, term == termAskedFor ? 0 : home, fitToLead(core));
    // A failed transfer blocks writes briefly, so the next one waits the full time again.
    ticksLed = successor.isPresent() ? 0 : ticksLed;
    return successor;
  }

  /** See {@link LeaderChoice#best}. */
  Optional<Integer> best(int gid, List<Integer> nodes) {
    return LeaderChoice.best(gid, candidates(nodes));
  }

  /** See {@link LeaderChoice#healthier}. */
  Optional<Integer> healthier(int gid, RaftCore core) {
    return LeaderChoice.healthier(gid, fitToLead(core));
  }

  /** See {@link LeaderChoice#betterPlaced}. */
  Optional<Integer> betterPlaced(int gid, RaftCore core) {
    return LeaderChoice.betterPlaced(gid, home, fitToLead(core));
  }

  private List<LeaderChoice.Candidate> fitToLead(RaftCore core) {
    GroupStatus status = core.status();
    return candidates(
        disks.apply(status.membership()).fitToLead(status.leader(), core.successors()));
  }

  private List<LeaderChoice.Candidate> candidates(List<Integer> nodes) {
    return nodes.stream()
        .map(
            node ->
                new LeaderChoice.Candidate(
                    node,
                    isSlow.test(node),
                    links.writeDelayMillisOf(node),
                    zoneRank.applyAsInt(node)))
        .toList();
  }
}
