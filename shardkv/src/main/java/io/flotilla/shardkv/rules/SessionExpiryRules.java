package io.flotilla.shardkv.rules;

import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.StoreDamage;

/**
 * Expires sessions. The controller's commands may arrive in any order and repeatedly. A shard's
 * watermark only grows, and is held while the shard is in transit: a source that removed sessions
 * after its freeze would send two different versions of its last rows. Pure over states and rows.
 */
final class SessionExpiryRules {
  private final ShardStates states;
  private final SessionRows sessions;

  SessionExpiryRules(ShardStates states, ShardRows rows) {
    this.states = states;
    this.sessions = new SessionRows(rows);
  }

  /**
   * Expires the sessions of lower blocks. Returns false if rows may remain. The controller then
   * repeats the command, or expired sessions would pile up to the row limit.
   */
  boolean expire(KvCommand.ExpireBefore command) throws StoreDamage {
    states.raiseExpireBefore(command.block());
    long left = Limits.SWEEP_ROWS_MAX;
    for (int shard = 0; shard < states.bound(); shard++) {
      ShardState state = states.get(shard);
      // SAFETY expiry-rests-in-transit: a frozen source sends the same rows every time
      if (state.phase().serves()) {
        ShardState swept = caughtUp(shard, state, left);
        left -= state.tally().sessions() - swept.tally().sessions();
        states.set(shard, swept);
      }
    }
    return left > 0;
  }

  /** Applies the group's watermark to a shard that starts or resumes serving. */
  ShardState caughtUp(int shard, ShardState state) throws StoreDamage {
    return caughtUp(shard, state, Limits.SWEEP_ROWS_MAX);
  }

  private ShardState caughtUp(int shard, ShardState state, long rowsMax) throws StoreDamage {
    ShardState.Tally tally = state.tally().expiredBefore(states.expireBefore());
    long removed = sessions.removeBefore(state.namespace(shard), tally.expireBefore(), rowsMax);
    return state.with(tally.withSessions(tally.sessions() - removed));
  }
}
