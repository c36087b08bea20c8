package io.flotilla.shardkv.rules;

import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvCommand.MovedRow;
import io.flotilla.shardkv.rules.command.KvCommand.MovedRow.Kind;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.PieceCursor;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.rules.state.ShardState.FinalCounts;
import io.flotilla.shardkv.rules.state.ShardState.Tally;
import io.flotilla.shardkv.rules.state.ShardState.Transit;
import io.flotilla.shardkv.rules.state.ShardStatus;
import io.flotilla.shardkv.rules.state.ShardStatus.Verdict;
import io.flotilla.shardkv.rules.state.ShardTime;
import io.flotilla.shardkv.rules.state.Stamp;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Locale;
import java.util.Optional;

/**
 * Imports pieces. A piece applies only if it starts exactly where the previous one ended. Pieces
 * can be late, duplicated or sent by former leaders of the source. A gap would lose a write, and
 * the final counts cannot detect a lost overwrite. Pure over states and rows.
 */
final class PieceRules {
  private final ShardStates states;
  private final ShardRows rows;
  private final ExpiryIndex index;

  PieceRules(ShardStates states, ShardRows rows) {
    this.states = states;
    this.rows = rows;
    this.index = new ExpiryIndex(rows);
  }

  KvResult.Received apply(KvCommand.Piece piece) throws StoreDamage {
    Stamp stamp = piece.stamp();
    ShardState state = states.get(stamp.shard());
    Verdict verdict = judge(piece, state);
    // SAFETY pieces-in-sequence: a gap would be a lost write
    if (verdict == Verdict.ACCEPTED
        && state.phase() == Phase.STAGING
        && piece.from().equals(state.transit().cursor())) {
      state = received(piece, state);
      states.set(stamp.shard(), state);
    }
    ShardStatus status = ShardStatus.of(states.group(), stamp.shard(), state, verdict);
    return new KvResult.Received(status, state.transit().cursor());
  }

  private Verdict judge(KvCommand.Piece piece, ShardState state) {
    Stamp stamp = piece.stamp();
    if (!stamp.group().equals(states.group())) {
      return Verdict.REFUSED;
    }
    if (stamp.epoch() < state.fence()) {
      return Verdict.SUPERSEDED;
    }
    boolean usable = state.isIn(stamp) && !state.transit().isStuck();
    return usable ? Verdict.ACCEPTED : Verdict.REFUSED;
  }

  private ShardState received(KvCommand.Piece piece, ShardState state) throws StoreDamage {
    Namespace namespace = state.namespace(piece.stamp().shard());
    Tally come = state.tally();
    long bytes = 0;
    for (MovedRow row : piece.rows()) {
      come =
          row.kind() == Kind.SESSION ? session(namespace, come, row) : data(namespace, come, row);
      bytes += row.key().size() + row.value().size();
    }
    Transit transit = state.transit().carried(piece.to(), bytes, isCatchingUp(piece));
    Tally now = come;
    return piece
        .last()
        .map(last -> complete(state, transit, now, last))
        .orElse(state.with(transit).with(now));
  }

  /** Session rows come only from a frozen source, so that each comes once. */
  private Tally session(Namespace namespace, Tally tally, MovedRow row) {
    rows.put(namespace, RowKind.SESSION, row.key(), row.stored());
    Tally counted = tally.withSessions(tally.sessions() + 1);
    // SAFETY moved-leases-expire: the destination builds its own index
    if (row.lifetime().isLimited()) {
      return index.addLease(namespace, counted, LeaseRows.idOf(row.key()), row.lifetime());
    }
    return counted;
  }

  private Tally data(Namespace namespace, Tally tally, MovedRow row) throws StoreDamage {
    Optional<Row> before = rows.get(namespace, RowKind.DATA, row.key());
    long oldBytes = before.map(old -> (long) row.key().size() + old.value().size()).orElse(0L);
    int oldRows = before.isPresent() ? 1 : 0;
    // SAFETY copied-lifetime-is-forgotten: the key has changed during the copy
    before.ifPresent(old -> index.remove(namespace, old.head()));
    if (row.kind() == Kind.DELETED) {
      if (before.isPresent()) {
        rows.remove(namespace, RowKind.DATA, row.key());
      }
      return tally.counting(states.era(), row.key(), -oldRows, -oldBytes);
    }
    rows.put(namespace, RowKind.DATA, row.key(), row.stored());
    long newBytes = (long) row.key().size() + row.value().size();
    Tally counted =
        index.add(
            namespace,
            tally.counting(states.era(), row.key(), 1 - oldRows, newBytes - oldBytes),
            row.key(),
            row.stored());
    long lease = row.lifetime().lease();
    // A forced recovery from a partial copy brings keys without their lease. They must end too.
    return lease == 0
        ? counted
        : index.addLease(namespace, counted, lease, Lifetime.until(ExpiryIndex.AT_ONCE));
  }

  /** Whether the piece carries changes to rows that were already copied. */
  private static boolean isCatchingUp(KvCommand.Piece piece) {
    PieceCursor from = PieceCursor.decode(piece.from()).orElse(PieceCursor.START);
    PieceCursor to = PieceCursor.decode(piece.to()).orElse(PieceCursor.START);
    return !from.isStart() && from.counter() < to.counter();
  }

  /** Counters travel with the last piece; the counts are a second line of defence. */
  private static ShardState complete(
      ShardState state, Transit transit, Tally come, FinalCounts last) {
    Tally tally =
        new Tally(
            last.counter(),
            last.expireBefore(),
            come.rows(),
            come.bytes(),
            come.sessions(),
            new ShardTime(
                last.time(),
                come.time().nextDue(),
                last.lastLease(),
                come.time().provisionalUntil()),
            last.eras(),
            come.lockKeys());
    // SAFETY counts-must-agree: the received totals must equal the source's
    boolean whole =
        come.rows() == last.rows()
            && come.bytes() == last.bytes()
            && come.sessions() == last.sessions();
    return whole
        ? state.with(transit).with(tally).in(Phase.READY)
        : state.with(transit.stuck(difference(come, last))).with(tally);
  }

  private static String difference(Tally come, FinalCounts last) {
    return String.format(
        Locale.ROOT,
        "rows %d of %d, bytes %d of %d, session rows %d of %d have come",
        come.rows(),
        last.rows(),
        come.bytes(),
        last.bytes(),
        come.sessions(),
        last.sessions());
  }
}
