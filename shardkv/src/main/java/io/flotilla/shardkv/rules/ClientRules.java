package io.flotilla.shardkv.rules;

import io.flotilla.shardkv.rules.KvResult.Reason;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;

/**
 * Applies a client's operation at most once, even across shard moves. Retries are recognised here.
 *
 * <p>The order of the checks is part of the protocol. Ownership comes first: a group that does not
 * own the shard lacks its sessions, and its "expired" or "stale" would be final although the owner
 * may still execute the operation. The expiry watermark comes before the session row, because an
 * expired session has no row and must not look new. Pure over states and rows.
 */
final class ClientRules {
  private final ShardStates states;
  private final SessionRows sessions;
  private final ChangeRules changes;

  ClientRules(ShardStates states, ShardRows rows, KeyRules keys) {
    this.states = states;
    this.sessions = new SessionRows(rows);
    this.changes = new ChangeRules(keys);
  }

  KvResult apply(KvCommand.Mutate operation) throws StoreDamage {
    ShardState state = states.get(operation.shard());
    if (state.phase().parks()) {
      return new KvResult.Parked();
    }
    // SAFETY ownership-at-apply: only the owner executes, and it knows the sessions
    if (!state.phase().serves()) {
      return new KvResult.WrongOwner(state.forward());
    }
    OpId id = operation.id();
    if (!id.isWellFormed()) {
      return new KvResult.Refused(Reason.MALFORMED);
    }
    // Outside a session nothing is retried, so the answer is not recorded.
    return id.hasSession() ? once(operation, state) : new KvResult.Answered(execute(operation));
  }

  private Answer execute(KvCommand.Mutate operation) throws StoreDamage {
    return changes.apply(operation.shard(), operation.key(), operation.change());
  }

  private KvResult once(KvCommand.Mutate operation, ShardState state) throws StoreDamage {
    OpId id = operation.id();
    // SAFETY expired-stays-expired: a missing row of an old session is not new
    if (id.block() < state.tally().expireBefore()) {
      return new KvResult.Refused(Reason.SESSION_EXPIRED);
    }
    Namespace namespace = state.namespace(operation.shard());
    Optional<SessionRow> found = sessions.get(namespace, id.session());
    SessionRow row = found.orElse(SessionRow.NEW);
    // SAFETY first-incomplete-grows: a late attempt must not lower it
    long firstIncomplete = Math.max(row.firstIncomplete(), id.firstIncomplete());
    // SAFETY stale-is-never-executed: its record may be pruned
    if (id.seq() < firstIncomplete) {
      // Without the record it is unknown whether the operation was executed.
      return new KvResult.Refused(Reason.STALE);
    }
    Optional<Answer> known = row.answer(id.seq());
    // SAFETY recorded-answer-again: a retry has no second effect
    if (known.isPresent()) {
      return new KvResult.Answered(known.get());
    }
    if (id.seq() - firstIncomplete >= Limits.OUTSTANDING_MAX
        || (found.isEmpty() && states.sessionRows() >= Limits.SESSION_ROWS_MAX)) {
      return new KvResult.Refused(Reason.BUSY);
    }
    Answer answer = execute(operation);
    sessions.put(namespace, id.session(), row.record(firstIncomplete, id.seq(), answer));
    if (found.isEmpty()) {
      states.countSessions(operation.shard(), 1);
    }
    return new KvResult.Answered(answer);
  }
}
