package io.flotilla.raft.core.ready;

import io.flotilla.raft.core.message.Message;

/** A piece of a snapshot, sent in the current term and still wanted. */
public record ReceivedChunk(int from, Message.SnapshotChunk chunk) {}
