package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.KvResult.Reason;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.rules.state.ShardState;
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
  private final ReapRules reaping;
  private final TransactionRows transactions;
  private final ReservationRows reservations;
  private final Effect<KvCommand.Mutate> mutation = this::execute;

  /** The checksum of the request behind the current command; 0 for none. */
  private int requestCheck;

  /**
   * Executes an operation whose id is new. Only an {@link KvResult.Answered} result is recorded.
   */
  interface Effect<T> {
    KvResult execute(T operation) throws StoreDamage;
  }

  ClientRules(
      ShardStates states,
      ShardRows rows,
      ChangeRules changes,
      ReapRules reaping,
      TransactionRows transactions,
      ReservationRows reservations) {
    this.reservations = reservations;
    this.states = states;
    this.sessions = new SessionRows(rows);
    this.changes = changes;
    this.transactions = transactions;
    this.reaping = reaping;
  }

  /** Called before each command, with the checksum of its request. */
  void begin(int check) {
    requestCheck = check;
  }

  KvResult apply(KvCommand.Mutate operation) throws StoreDamage {
    return apply(operation.shard(), operation.id(), operation, mutation, true);
  }

  /**
   * @param isBounded false for an operation that must succeed even if the session table is full
   */
  <T> KvResult apply(int shard, OpId id, T operation, Effect<T> effect, boolean isBounded)
      throws StoreDamage {
    ShardState state = states.get(shard);
    if (state.phase().parks()) {
      return new KvResult.Parked();
    }
    // SAFETY ownership-at-apply: only the owner executes, and it knows the sessions
    if (!state.phase().serves()) {
      return new KvResult.WrongOwner(state.forward());
    }
    if (!id.isWellFormed()) {
      return new KvResult.Refused(Reason.MALFORMED);
    }

    // Outside a session nothing is retried, so the answer is not recorded.
    return id.hasSession()
        ? once(shard, id, operation, effect, isBounded)
        : effect.execute(operation);
  }

  private KvResult execute(KvCommand.Mutate operation) throws StoreDamage {
    Optional<Answer.Kind> obstacle = reservations.obstacle(operation.shard());
    // SAFETY reserved-shards-refuse-writes: the copy would differ from its source
    if (obstacle.isPresent()) {
      return new KvResult.Answered(Answer.of(obstacle.get()));
    }
    if (operation.change() instanceof Change.OfLease) {
      return changes.apply(operation.shard(), operation.key(), operation.change());
    }
    // SAFETY writes-respect-locks: a transaction has voted on this key
    if (transactions.isLocked(operation.key())) {
      return new KvResult.Locked();
    }
    // SAFETY changes-find-no-due-key: an expired key that is still stored must be removed first
    if (!reaping.clear(operation.shard(), operation.key())) {
      return new KvResult.NeedsTime();
    }
    return changes.apply(operation.shard(), operation.key(), operation.change());
  }

  private <T> KvResult once(int shard, OpId id, T operation, Effect<T> effect, boolean isBounded)
      throws StoreDamage {
    ShardState state = states.get(shard);
    // SAFETY expired-stays-expired: a missing row of an old session is not new
    if (id.block() < state.tally().expireBefore()) {
      return new KvResult.Refused(Reason.SESSION_EXPIRED);
    }
    Namespace namespace = state.namespace(shard);
    ByteString key = SessionRows.key(id.session());
    Optional<SessionRow> found = sessions.get(namespace, key);
    SessionRow row = found.orElse(SessionRow.NEW);
    // SAFETY first-incomplete-grows: a late attempt must not make pruned ids look new
    long firstIncomplete = Math.max(row.firstIncomplete(), id.firstIncomplete());
    // SAFETY stale-is-never-executed: its record may be pruned
    if (id.seq() < firstIncomplete) {
      // Without the record it is unknown whether the operation was executed.
      return new KvResult.Refused(Reason.STALE);
    }
    Optional<Answer> known = row.answer(id.seq());
    if (known.isPresent() && row.isOfOtherRequest(id.seq(), requestCheck)) {
      return new KvResult.Refused(Reason.REQUEST_USED);
    }
    // SAFETY recorded-answer-again: a retry has no second effect
    if (known.isPresent()) {
      return new KvResult.Answered(known.get());
    }
    boolean isFull =
        id.seq() > firstIncomplete && row.encode().size() > Limits.SESSION_ROW_BYTES_MAX;
    if (id.seq() - firstIncomplete >= Limits.OUTSTANDING_MAX
        || (isBounded && isFull)
        || (isBounded && found.isEmpty() && states.sessionRows() >= Limits.SESSION_ROWS_MAX)) {
      return new KvResult.Refused(Reason.BUSY);
    }
    KvResult result = effect.execute(operation);
    if (!(result instanceof KvResult.Answered answered)) {
      return result;
    }
    sessions.put(
        namespace, key, row.record(firstIncomplete, id.seq(), answered.answer(), requestCheck));
    if (found.isEmpty()) {
      states.countSessions(shard, 1);
    }
    return result;
  }
}
