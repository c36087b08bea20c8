package io.flotilla.raft.host;

import io.flotilla.base.Meter;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.snapshot.SnapshotLoops;
import io.flotilla.raft.transport.PeerLinks;
import io.flotilla.raft.wal.Wal;
import java.util.function.ObjLongConsumer;

/**
 * What a replica is given by its node.
 *
 * @param turns wakes the loop's next turn
 * @param links carries messages to peers
 * @param snapshotLoops where transfers run
 * @param meter what is counted
 * @param lease measures how long a quorum's word holds
 * @param placement says when another replica should lead
 * @param budget says whether the node's log has room for more
 * @param retainedLogs told behind which entry the log of a group stays; see {@link Wal#keepAfter}
 * @param firstForwardedRead drawn anew for each replica that is opened
 */
record ReplicaPorts(
    Turns turns,
    PeerLinks links,
    SnapshotLoops snapshotLoops,
    Meter meter,
    Lease lease,
    LeaderPlacement placement,
    LogBudget budget,
    ObjLongConsumer<GroupId> retainedLogs,
    long firstForwardedRead) {}
