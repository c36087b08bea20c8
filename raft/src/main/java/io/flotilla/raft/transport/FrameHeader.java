package io.flotilla.raft.transport;

/**
 * Identifies a frame's sender and receiver. Checked before any message, so that another cluster, a
 * wiped disk or an earlier process can never raise a term.
 *
 * @param cluster cluster id
 * @param from sender's node id
 * @param fromStore id of the sender's data directory
 * @param life grows when the sender restarts or closes a replica, so peers notice that from any
 *     later frame
 * @param to receiver's node id
 * @param toStore the receiver's store id as the sender knows it
 * @param writeDelayMillis the write latency of the sender's log
 * @param promiseNanos how long the sender's replicas refuse other candidates after a leader's
 *     message
 */
public record FrameHeader(
    String cluster,
    int from,
    long fromStore,
    long life,
    int to,
    long toStore,
    int writeDelayMillis,
    long promiseNanos) {}
