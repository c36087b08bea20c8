package io.flotilla.raft.replica;

import io.flotilla.raft.GroupProbe;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.RaftConfig;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.core.RaftCore;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/**
 * Finds a leader that holds entries and applies none of them for seconds. Its followers still
 * answer heartbeats, so no election would end that. The guard reports the leader's whole state, and
 * has it step down. Owned by the loop.
 *
 * <p>The leader stays if a slow or full disk explains the stall. Votes need that disk too, and a
 * group without a leader could not even serve reads.
 */
public final class StallGuard {
  /** The time between two checks, in longest election timeouts. */
  private static final int TIMEOUTS_BETWEEN = 5;

  private final long ticksBetween;
  private final IntUnaryOperator writeDelayMillis;
  private final Consumer<String> onStall;
  private long ticks;
  private Optional<Standing> last = Optional.empty();
  private boolean isReported;

  /**
   * What changes while a leader makes progress.
   *
   * @param matches how far each peer has come towards the first entry that is not applied
   */
  private record Standing(long term, long applied, List<Long> matches) {}

  /**
   * The guard of one replica.
   *
   * @param writeDelayMillis gives the {@link WriteDelay} of a node, also of this one
   * @param onStall receives the leader's state, once for each stall
   */
  public StallGuard(
      RaftConfig config,
      long tickNanos,
      IntUnaryOperator writeDelayMillis,
      Consumer<String> onStall) {
    this.ticksBetween = TIMEOUTS_BETWEEN * config.electionMaxNanos() / tickNanos;
    this.writeDelayMillis = writeDelayMillis;
    this.onStall = onStall;
  }

  /**
   * Counts a tick, and makes a stalled leader step down.
   *
   * @param snapshots a transfer may take minutes, and has timeouts of its own
   */
  void tick(RaftCore core, Applier<?> applier, SnapshotTraffic snapshots) {
    if (++ticks % ticksBetween != 0) {
      return;
    }
    Optional<Standing> now = snapshots.isIdle() ? standing(core) : Optional.empty();
    boolean isStalled = now.isPresent() && now.equals(last);
    last = now;
    if (isStalled && !isReported) {
      onStall.accept(describe(core.probe()) + "; " + applier.state());
    }
    isReported = isStalled;
    if (isStalled && mayElectAnother(core.status())) {
      core.stepDown();
    }
  }

  /** Empty unless the replica leads and holds entries that it has not applied. */
  private static Optional<Standing> standing(RaftCore core) {
    GroupStatus status = core.status();
    long applied = status.applied().index();
    if (!status.isLeader() || applied == status.last().index()) {
      return Optional.empty();
    }
    List<Long> matches =
        core.probe().peers().stream().map(peer -> Math.min(peer.match(), applied + 1)).toList();
    return Optional.of(new Standing(status.term(), applied, matches));
  }

  private boolean mayElectAnother(GroupStatus status) {
    List<Integer> voters = List.copyOf(status.membership().electorate());
    return voters.size() > 1
        && voters.stream().allMatch(voter -> delayOf(voter) < WriteDelay.SLOW_MILLIS);
  }

  private int delayOf(int replica) {
    return writeDelayMillis.applyAsInt(ReplicaNumber.node(replica));
  }

  private String describe(GroupProbe probe) {
    return String.format(
        Locale.ROOT,
        "term %d, last %d, durable %d, committed %d, applied %d, in memory after %d, checkpoint %d,"
            + " disk %d ms%s",
        probe.status().term(),
        probe.status().last().index(),
        probe.persisted().index(),
        probe.status().commitIndex(),
        probe.status().applied().index(),
        probe.windowBase().index(),
        probe.snapshot().index(),
        delayOf(probe.replica()),
        probe.peers().stream().map(this::describe).collect(Collectors.joining()));
  }

  private String describe(GroupProbe.Peer peer) {
    return String.format(
        Locale.ROOT,
        "; node %d %s, match %d, next %d, %d in flight, disk %d ms",
        ReplicaNumber.node(peer.replica()),
        peer.state(),
        peer.match(),
        peer.next(),
        peer.inflightMessages(),
        delayOf(peer.replica()));
  }
}
