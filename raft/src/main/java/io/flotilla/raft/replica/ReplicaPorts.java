package io.flotilla.raft.replica;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.snapshot.CopyLimit;
import io.flotilla.raft.snapshot.SnapshotLoops;
import io.flotilla.raft.transport.PeerLinks;
import io.flotilla.raft.wal.Wal;
import java.util.function.IntConsumer;
import java.util.random.RandomGenerator;

/**
 * The node's services for one replica.
 *
 * @param links carries messages to peers
 * @param snapshotLoops where snapshot transfers run
 * @param copyLimit slows the snapshots that may wait
 * @param meter records metrics
 * @param lease the leader's lease
 * @param stalls deposes a leader that makes no progress
 * @param budget bounds the size of the node's log
 * @param wal the node's log, for the entries that late followers need
 * @param random the node's source of randomness
 * @param loop runs the replica
 * @param onTransfer receives the target of each leadership transfer that begins
 */
public record ReplicaPorts(
    PeerLinks links,
    SnapshotLoops snapshotLoops,
    CopyLimit copyLimit,
    Meter meter,
    Lease lease,
    StallGuard stalls,
    LogBudget budget,
    Wal wal,
    RandomGenerator random,
    EventLoop loop,
    IntConsumer onTransfer) {}
