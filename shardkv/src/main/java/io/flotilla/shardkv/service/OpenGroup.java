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
public record OpenGroup(PausableGroup raft, KvMachine machine) {
  /** Wraps a replica, so that a cut can pause its proposals. */
  public OpenGroup(
      RaftGroup<KvResult> raft, KvMachine machine, EraOpener opener, WaitingRoom room) {
    this(new PausableGroup(raft, opener, room), machine);
  }

  /** Whether the local replica considers itself the leader. */
  public boolean isLedHere() {
    return raft.isLeader();
  }

  /** Whether the replica is open and leads, so that a call has a reason to wait for it. */
  boolean takesCalls() {
    return machine.isOpen() && isLedHere();
  }
}
