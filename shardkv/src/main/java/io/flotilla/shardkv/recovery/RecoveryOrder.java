package io.flotilla.shardkv.recovery;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * What the operator has asked for.
 *
 * @param gids the groups to give up; empty for all that have no majority
 * @param directory where their records are saved; needed if one of them has a replica left
 * @param nothingLeft whether a group without a reachable replica may be given up
 * @param patienceNanos how long the recovery may make no progress
 */
public record RecoveryOrder(
    List<Integer> gids,
    Optional<SaveDirectory> directory,
    boolean nothingLeft,
    long patienceNanos) {
  public RecoveryOrder {
    gids = List.copyOf(new TreeSet<>(gids));
  }
}
