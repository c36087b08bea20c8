package io.flotilla.raft.host;

import io.flotilla.internal.v1.ReplicaReport;
import io.flotilla.raft.GroupId;
import java.util.Optional;

/** Describes the Raft state of a replica for the rebuild of a lost controller. */
public final class ReplicaReports {
  private ReplicaReports() {}

  /** The report of the replica of {@code group}; empty if none is open. On the loop. */
  public static Optional<ReplicaReport.Builder> of(RaftHost host, GroupId group) {
    return host.status(group)
        .map(
            status ->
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
