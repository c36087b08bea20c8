package io.flotilla.raft.core.ready;

import io.flotilla.raft.core.message.Message;

/** A message and the number of the replica it goes to. */
public record Outbound(int to, Message message) {}
