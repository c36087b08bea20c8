package io.flotilla.shardkv.service.gate;

import io.flotilla.raft.RaftGroup;
import io.flotilla.v1.Operation;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Knows which groups lack disk space, and whether this node's files and heap keep up. On the loop.
 *
 * @param forData names the disk that keeps a group from taking more data, if there is one
 * @param forLog names the disk that keeps a group from logging anything, if there is one
 * @param pressure how near this node is to stalling its writers, from 0 to 1
 * @param hasLockMemory whether this node has room for the lock of a write, if it takes one
 */
public record Shortages(
    Function<RaftGroup<?>, Optional<String>> forData,
    Function<RaftGroup<?>, Optional<String>> forLog,
    DoubleSupplier pressure,
    Predicate<Operation> hasLockMemory) {
  public Optional<String> of(RaftGroup<?> group) {
    return forData.apply(group);
  }

  Optional<String> ofLog(RaftGroup<?> group) {
    return forLog.apply(group);
  }
}
