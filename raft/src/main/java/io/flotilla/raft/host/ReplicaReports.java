package io.flotilla.raft.host;

import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.ReplicaReport;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupStatus;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Describes the Raft state of replicas, for health checks and for the rebuild of a lost controller.
 */
public final class ReplicaReports {
  private ReplicaReports() {}

  /**
   * What a health report says about the replicas and links of a node. It also probes an idle disk,
   * so that the next report shows whether that works. On the loop.
   */
  public static NodeHealth.Builder health(RaftHost host) {
    NodeHealth.Builder report = state(host);
    host.fitness().log().probe();
    return report;
  }

  /** That report without the probe, so that it changes nothing. On the loop. */
  public static NodeHealth.Builder state(RaftHost host) {
    NodeHealth.Builder report =
        NodeHealth.newBuilder()
            .addAllLinksDown(host.linksDown())
            .setDiskFull(host.isDiskFull())
            .setNoSpace(host.space().shortage().orElse(""))
            .addAllUnreached(host.unreachedPeers())
            .setLogWaitMs(host.fitness().log().waitMillis())
            .setFitness(host.fitness().report());
    Set<GroupId> damaged = new TreeSet<>(host.suspects());
    for (GroupId group : host.groups()) {
      report.addReplicas(status(host, group).setDamaged(damaged.contains(group)));
    }
    return report;
  }

  private static ReplicaStatus.Builder status(RaftHost host, GroupId group) {
    GroupStatus status = host.status(group).orElseThrow();
    return ReplicaStatus.newBuilder()
        .setGid(group.gid())
        .setIncarnation(group.incarnation())
        .setReplica(host.replica(group))
        .setLeader(status.isLeader())
        .setLeaderNode(status.leader())
        .setTerm(status.term())
        .setCommitIndex(status.commitIndex())
        .setAppliedIndex(status.applied().index())
        .setLastTerm(status.last().term())
        .setLastIndex(status.last().index())
        .addAllVoters(status.membership().voters())
        .addAllOutgoing(status.membership().outgoing())
        .setStalled(host.space().stall(group).orElse(""));
  }

  /** The report of the replica of {@code group}; empty if none is open. On the loop. */
  public static Optional<ReplicaReport.Builder> of(RaftHost host, GroupId group) {
    return host.status(group)
        .map(status ->
            ReplicaReport.newBuilder()
                .setGid(group.gid())
                .setIncarnation(group.incarnation())
                .setReplica(host.replica(group))
                .setLeader(status.leader())
                .setDamaged(host.suspects().contains(group))
                .setApplied(status.applied().index())
                .addAllVoters(status.membership().voters())
                .addAllOutgoing(status.membership().outgoing())
                .setDecision(status.membership().decision()));
  }
}
