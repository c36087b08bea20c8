package io.flotilla.shardkv.rules.state;

import io.flotilla.raft.GroupId;

/**
 * A shard's state in a group, as reported to other packages and nodes.
 *
 * @param stamp the current or last move and the reporting group; the epoch is the move's while it
 *     runs, otherwise the ownership's
 * @param phase the shard's phase
 * @param fence highest epoch seen
 * @param verdict the result of the command that this status answers
 * @param reason why the move must be aborted; empty if nothing is wrong
 * @param rows live data rows
 * @param bytes bytes of their keys and values
 * @param rounds catch-up rounds, at a destination
 */
public record ShardStatus(
    Stamp stamp,
    Phase phase,
    long fence,
    Verdict verdict,
    String reason,
    long rows,
    long bytes,
    int rounds) {
  /** The result of a control command. */
  public enum Verdict {
    /** It took effect, now or before; or there was no command. */
    ACCEPTED,
    /** It was below the fence: its move has finished or was aborted. */
    SUPERSEDED,
    /** It did not fit the state and changed nothing. */
    REFUSED
  }

  public static ShardStatus of(GroupId group, int shard, ShardState state, Verdict verdict) {
    ShardState.Transit transit = state.transit();
    long epoch = state.phase() == Phase.SERVING ? state.epoch() : transit.epoch();
    return new ShardStatus(
        new Stamp(transit.move(), shard, epoch, group),
        state.phase(),
        state.fence(),
        verdict,
        transit.reason(),
        state.tally().rows(),
        state.tally().bytes(),
        transit.carried().rounds());
  }
}
