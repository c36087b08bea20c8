package io.flotilla.raft.fitness;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.FitnessReport;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.replica.GroupRunner;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures what one node contributes to {@link Fitness}. Owned by the loop.
 *
 * <p>A follower's lag is the age of the oldest committed entry that it lacks. A count of entries or
 * bytes would not do: a busy group writes in a millisecond what a quiet one writes in a day. And
 * the time since the follower last had everything grows without end for a healthy follower in a
 * distant zone, which is always a few entries short.
 *
 * <p>Each replica samples its commit index once a second, so a write costs nothing. Followers do so
 * too: if only leaders did, every election would set the lag back to zero. A new leader counts from
 * its election only until the follower first responds. A quiescent group needs no samples, because
 * all its replicas have the whole log.
 */
public final class FitnessWatch {
  /** A pause of this node must not count against its followers. */
  private static final long STEP_MILLIS_MAX = 2_000;

  private record Watched(GroupRunner<?> replica, CommitTimes commits) {}

  private final EventLoop loop;
  private final LogWatch log;
  private long stableNanos;
  private Map<GroupId, Watched> groups = new LinkedHashMap<>();
  private long sampledNanos;
  private long millis;
  private int restarts;
  private boolean areCheckpointsFailing;
  private boolean doCheckpointsBlock;
  private boolean isPortClosed;
  private boolean isReady = true;
  private Runnable onStable = () -> {};

  /** The node's restarts are forgotten when it has run for {@code stableAfterNanos}. */
  public FitnessWatch(EventLoop loop, LogWatch log, long stableAfterNanos) {
    this.loop = loop;
    this.log = log;
    this.sampledNanos = loop.nanoTime();
    this.stableNanos = sampledNanos + stableAfterNanos;
  }

  /**
   * This run follows {@code count} unplanned restarts, and runs of {@code uptimeNanos} since the
   * last of them. {@code then} runs when the restarts are forgotten.
   */
  public void restarted(int count, long uptimeNanos, Runnable then) {
    stableNanos -= uptimeNanos;
    restarts = count;
    onStable = then;
  }

  /**
   * Called each second.
   *
   * @param active the replicas that are not quiescent, which include all that repeat a checkpoint
   * @param isPortClosed whether all peers say that this node's client port does not answer them
   */
  public void sample(Collection<GroupRunner<?>> active, boolean isPortClosed) {
    this.isPortClosed = isPortClosed;
    areCheckpointsFailing = active.stream().anyMatch(GroupRunner::areCheckpointsFailing);
    doCheckpointsBlock = active.stream().anyMatch(GroupRunner::doCheckpointsBlock);
    log.sample();
    long now = loop.nanoTime();
    millis += Math.min(STEP_MILLIS_MAX, TimeUnit.NANOSECONDS.toMillis(now - sampledNanos));
    sampledNanos = now;
    Map<GroupId, Watched> next = new LinkedHashMap<>();
    for (GroupRunner<?> replica : active) {
      Watched known = groups.get(replica.id());
      CommitTimes commits = known == null ? new CommitTimes() : known.commits();
      commits.sample(millis, replica.status().commitIndex());
      next.put(replica.id(), new Watched(replica, commits));
    }
    groups = next;
    if (restarts > 0 && now - stableNanos >= 0) {
      restarts = 0;
      onStable.run();
    }
  }

  /**
   * Tells whether the node is ready. One that is not gets no group for the sake of balance: it may
   * have caught up in that group, but the others still take its disk and its processor.
   */
  public void setReady(boolean isReady) {
    this.isReady = isReady;
  }

  public boolean isReady() {
    return isReady;
  }

  /** Whether this node has a {@link Condition} that makes it hand its groups over. */
  public boolean isUnfit() {
    return !Condition.faultsOf(NodeHealth.newBuilder().setFitness(ofNode()).build()).isEmpty();
  }

  public LogWatch log() {
    return log;
  }

  /** Whether the voter on {@code node} could take over a group that this node leads. */
  public boolean hasCaughtUp(GroupId group, int node) {
    Watched watched = groups.get(group);
    return watched == null
        || lagMillis(watched, watched.replica().voterIndexes().getOrDefault(node, Long.MAX_VALUE))
            <= Fitness.CAUGHT_UP.toMillis();
  }

  /** The report for the controller and for health checks. */
  public FitnessReport report() {
    FitnessReport.Builder report = ofNode();
    groups.forEach((id, watched) -> addLags(report, id, watched));
    return report.build();
  }

  private FitnessReport.Builder ofNode() {
    FitnessReport.Builder report =
        FitnessReport.newBuilder()
            .setLogStalled(log.isStalled())
            .setCheckpointsFailing(areCheckpointsFailing || doCheckpointsBlock)
            .setCheckpointsBlock(doCheckpointsBlock)
            .setPortClosed(isPortClosed)
            .setUnready(!isReady);
    if (restarts > 0) {
      long leftNanos = Math.max(0, stableNanos - loop.nanoTime());
      report.setUnplannedRestarts(restarts).setStableInMs(TimeUnit.NANOSECONDS.toMillis(leftNanos));
    }
    return report;
  }

  private void addLags(FitnessReport.Builder report, GroupId id, Watched watched) {
    for (Map.Entry<Integer, Long> voter : watched.replica().voterIndexes().entrySet()) {
      long lag = lagMillis(watched, voter.getValue());
      if (lag > 0) {
        report
            .addLagsBuilder()
            .setGid(id.gid())
            .setIncarnation(id.incarnation())
            .setNode(voter.getKey())
            .setMillis(lag);
      }
    }
  }

  private long lagMillis(Watched watched, long index) {
    return watched.replica().isClosed() ? 0 : watched.commits().ageAfter(index, millis);
  }
}
