package io.flotilla.shardkv.service;

import io.flotilla.raft.RaftGroup;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.rules.KvResult;

/**
 * A group of shards with a replica here. Owned by the loop.
 *
 * @param raft its consensus
 * @param machine its state
 */
public record OpenGroup(RaftGroup<KvResult> raft, KvMachine machine) {
  /** Whether the local replica considers itself the leader. */
  public boolean isLedHere() {
    return raft.status().isLeader();
  }
}
