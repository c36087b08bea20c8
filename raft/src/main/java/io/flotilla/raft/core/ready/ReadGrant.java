package io.flotilla.raft.core.ready;

/**
 * Permission to serve a read: linearizable once {@code index} is applied.
 *
 * @param readId as given to {@code RaftCore.readIndex} or {@code RaftCore.readAnywhere}
 * @param index what must be applied first
 */
public record ReadGrant(long readId, long index) {}
