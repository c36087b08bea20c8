package io.flotilla.shardkv.rules;

import io.flotilla.base.check.Check;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.rules.state.ShardState.Forward;
import io.flotilla.shardkv.rules.state.ShardState.Tally;
import io.flotilla.shardkv.rules.state.ShardState.Transit;
import io.flotilla.shardkv.rules.state.ShardStatus;
import io.flotilla.shardkv.rules.state.ShardStatus.Verdict;
import io.flotilla.shardkv.rules.state.Stamp;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;

/**
 * Applies the commands of a shard move at its source or its destination.
 *
 * <p>A move changes three logs: those of the controller and of two groups. The commands between
 * them are retried, and may come from a controller leader that has long been replaced. So they
 * arrive late, twice and out of order, also after the next move of the shard has begun.
 *
 * <pre>
 * source       SERVING ─> EXPORTING ─> FROZEN ─> ABSENT    an abort leads back to SERVING
 * destination  ABSENT  ─> STAGING   ─> READY  ─> SERVING   an abort leads back to ABSENT
 * </pre>
 *
 * <p><b>Invariant:</b> a command takes effect at most once, only within its own move, and only in
 * the group incarnation that it addresses. The controller either commits or aborts a move, so at
 * most one group serves the shard.
 *
 * <p>Checking the phase is not enough. Suppose that the controller aborts a move while its
 * BeginExport is delayed. End finds the source SERVING, and seems to have nothing to do. Then
 * BeginExport arrives and finds the phase that it expects. The source would export for a move that
 * nobody will ever end, and reject the next one. So each command carries an <i>epoch</i>, which is
 * one higher in an abort, and each shard keeps the highest epoch that it has accepted as its
 * <i>fence</i>. End raises the fence, and the late command falls below it.
 *
 * <p>A command that does not fit changes nothing, not even the fence. Otherwise a stray command
 * could block the one that the shard is waiting for.
 *
 * <p>Pure over states and rows.
 */
final class MoveRules {
  private final ShardStates states;
  private final ShardRows rows;
  private final SessionExpiryRules expiry;
  private final ChangedKeys changes;

  MoveRules(ShardStates states, ShardRows rows, SessionExpiryRules expiry, ChangedKeys changes) {
    this.states = states;
    this.rows = rows;
    this.expiry = expiry;
    this.changes = changes;
  }

  /** A state transition: empty if the command does not fit, unchanged if it is a duplicate. */
  private interface Step {
    Optional<ShardState> from(ShardState state) throws StoreDamage;
  }

  private ShardStatus take(Stamp stamp, Step step) throws StoreDamage {
    ShardState state = states.get(stamp.shard());
    // SAFETY only-this-life-of-the-group: a command for another incarnation has no effect
    if (!stamp.group().equals(states.group())) {
      return status(stamp, state, Verdict.REFUSED);
    }
    // SAFETY fenced: a superseded move has no effect
    if (stamp.epoch() < state.fence()) {
      return status(stamp, state, Verdict.SUPERSEDED);
    }
    Optional<ShardState> next = step.from(state);
    if (next.isEmpty()) {
      return status(stamp, state, Verdict.REFUSED);
    }
    Check.that(next.get().fence() >= state.fence(), "fence of shard %d", stamp.shard());
    states.set(stamp.shard(), next.get());
    return status(stamp, next.get(), Verdict.ACCEPTED);
  }

  private ShardStatus status(Stamp stamp, ShardState state, Verdict verdict) {
    return ShardStatus.of(states.group(), stamp.shard(), state, verdict);
  }

  /**
   * ABSENT becomes STAGING, and so does an unfinished import of a lower epoch. A shard that never
   * had an owner has nothing to copy, and becomes READY at once.
   */
  ShardStatus beginImport(Stamp stamp, int from) throws StoreDamage {
    return take(
        stamp,
        state -> {
          if (state.isIn(stamp)) {
            return Optional.of(state);
          }
          boolean free = state.phase() == Phase.ABSENT || state.phase().arrives();
          // SAFETY import-above-the-fence: a shard is imported once, under a new epoch
          if (stamp.epoch() <= state.fence() || !free) {
            return Optional.empty();
          }
          dropRows(stamp.shard(), state);
          boolean isNew = from == 0;
          Phase phase = isNew ? Phase.READY : Phase.STAGING;
          Tally tally = isNew ? Tally.ofNew(stamp.epoch()) : Tally.EMPTY;
          Transit transit = Transit.begun(stamp.move(), stamp.epoch(), from, 0, 0);
          Forward forward = new Forward(from, 0);
          long epoch = stamp.epoch();
          return Optional.of(new ShardState(phase, epoch, epoch, epoch, transit, tally, forward));
        });
  }

  /** SERVING becomes EXPORTING; service goes on. */
  ShardStatus beginExport(KvCommand.BeginExport command) throws StoreDamage {
    Stamp stamp = command.stamp();
    return take(
        stamp,
        state -> {
          if (state.isIn(stamp)) {
            return Optional.of(state);
          }
          // SAFETY export-only-what-is-served: and only under a new epoch
          if (stamp.epoch() <= state.fence() || state.phase() != Phase.SERVING) {
            return Optional.empty();
          }
          Transit transit =
              Transit.begun(
                  stamp.move(),
                  stamp.epoch(),
                  command.to(),
                  command.toIncarnation(),
                  state.tally().counter());
          return Optional.of(state.with(transit).fencedAt(stamp.epoch()).in(Phase.EXPORTING));
        });
  }

  /** Drops the changes up to {@code upTo} from the change log, because the destination has them. */
  ShardStatus trim(Stamp stamp, long upTo) throws StoreDamage {
    return take(
        stamp,
        state ->
            state.isIn(stamp) && state.phase() == Phase.EXPORTING
                ? Optional.of(changes.trim(stamp.shard(), state, upTo))
                : Optional.empty());
  }

  /**
   * EXPORTING becomes FROZEN, and the shard stops changing. Refused if the change log overflowed,
   * because the destination would become ready with a change missing.
   */
  ShardStatus freeze(Stamp stamp) throws StoreDamage {
    return take(
        stamp,
        state -> {
          // SAFETY freeze-only-complete-copies: a dropped change would never be sent
          if (!state.isIn(stamp) || state.transit().isStuck()) {
            return Optional.empty();
          }
          return Optional.of(state.phase() == Phase.EXPORTING ? state.in(Phase.FROZEN) : state);
        });
  }

  /** READY becomes SERVING. */
  ShardStatus activate(Stamp stamp) throws StoreDamage {
    return take(
        stamp,
        state -> {
          // SAFETY activate-only-ready: a shard is served when all of it is there
          if (!state.isIn(stamp) || state.phase() == Phase.STAGING) {
            return Optional.empty();
          }
          return Optional.of(
              state.phase() == Phase.READY
                  ? expiry.caughtUp(stamp.shard(), state.servedAt(stamp.epoch()))
                  : state);
        });
  }

  /** EXPORTING or FROZEN becomes ABSENT: the shard lives elsewhere now. */
  ShardStatus release(Stamp stamp, int to) throws StoreDamage {
    return take(
        stamp,
        state -> {
          if (!state.isIn(stamp)) {
            return Optional.empty();
          }
          if (!state.phase().leaves()) {
            return Optional.of(state).filter(s -> s.phase() == Phase.ABSENT);
          }
          dropRows(stamp.shard(), state);
          return Optional.of(state.gone(stamp.epoch(), new Forward(to, stamp.epoch())));
        });
  }

  /**
   * EXPORTING or FROZEN becomes SERVING under a new epoch and keeps its rows. A source that never
   * began the export also takes that epoch, so a late BeginExport of the aborted move has no
   * effect.
   */
  ShardStatus end(Stamp stamp) throws StoreDamage {
    return take(
        stamp,
        state -> {
          if (state.phase().leaves() && state.transit().isAbortedBy(stamp)) {
            changes.clear(stamp.shard(), state);
            return Optional.of(expiry.caughtUp(stamp.shard(), state.servedAt(stamp.epoch())));
          }
          if (state.phase() == Phase.SERVING) {
            return Optional.of(state.servedAt(stamp.epoch()));
          }
          return fencedIfAbsent(stamp, state);
        });
  }

  /** STAGING or READY becomes ABSENT, and the imported rows are dropped. */
  ShardStatus drop(Stamp stamp) throws StoreDamage {
    return take(
        stamp,
        state -> {
          if (state.phase().arrives() && state.transit().isAbortedBy(stamp)) {
            dropRows(stamp.shard(), state);
            Forward source = new Forward(state.transit().peer(), stamp.epoch());
            return Optional.of(state.gone(stamp.epoch(), source));
          }
          return fencedIfAbsent(stamp, state);
        });
  }

  private static Optional<ShardState> fencedIfAbsent(Stamp stamp, ShardState state) {
    return state.phase() == Phase.ABSENT
        ? Optional.of(state.fencedAt(stamp.epoch()))
        : Optional.empty();
  }

  private void dropRows(int shard, ShardState state) {
    if (state.rowEpoch() != 0) {
      rows.dropNamespace(state.namespace(shard));
    }
  }
}
