package io.flotilla.raft.replica;

import io.flotilla.base.Meter;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.snapshot.SnapshotLoops;
import io.flotilla.raft.transport.PeerLinks;
import io.flotilla.raft.wal.Wal;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;

/**
 * The node's services for one replica.
 *
 * @param links carries messages to peers
 * @param snapshotLoops where snapshot transfers run
 * @param meter records metrics
 * @param lease the leader's lease
 * @param stalls deposes a leader that makes no progress
 * @param budget bounds the size of the node's log
 * @param retainedLogs receives the index after which a group's log is retained; see {@link
 *     Wal#keepAfter}
 * @param random the node's source of randomness
 * @param clock times the rounds
 * @param onTransfer receives the target of each leadership transfer that begins
 */
public record ReplicaPorts(
    PeerLinks links,
    SnapshotLoops snapshotLoops,
    Meter meter,
    Lease lease,
    StallGuard stalls,
    LogBudget budget,
    ObjLongConsumer<GroupId> retainedLogs,
    RandomGenerator random,
    LongSupplier clock,
    IntConsumer onTransfer) {}
