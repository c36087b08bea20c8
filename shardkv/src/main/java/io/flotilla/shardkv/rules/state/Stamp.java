package io.flotilla.shardkv.rules.state;

import io.flotilla.raft.GroupId;

/**
 * Identifies a move in every command and report, so that messages of another move, an older epoch
 * or another group incarnation have no effect.
 *
 * @param move id of the move
 * @param shard the shard
 * @param epoch the epoch the move leads to; one higher in the End and Drop of an aborted move
 * @param group the receiving or reporting group, with its incarnation
 */
public record Stamp(long move, int shard, long epoch, GroupId group) {}
