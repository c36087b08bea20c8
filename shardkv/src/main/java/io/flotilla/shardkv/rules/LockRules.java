package io.flotilla.shardkv.rules;

import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.Lock;
import io.flotilla.shardkv.rules.command.Step;
import io.flotilla.shardkv.rules.command.Vote;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;

/**
 * A participant's side of a transaction: takes a lock, and frees it on home's verdict. Pure over
 * states and rows.
 */
final class LockRules {
  private final ShardStates states;
  private final TransactionRows table;
  private final PartRules parts;

  LockRules(ShardStates states, TransactionRows table, PartRules parts) {
    this.states = states;
    this.table = table;
    this.parts = parts;
  }

  /** Locks all keys of the part or none. A repeated command gets the same vote. */
  KvResult prepare(KvCommand.Prepare prepare) throws StoreDamage {
    ShardState state = states.get(prepare.shard());
    // SAFETY only-the-owner-locks: a lock taken after the freeze would stay behind
    if (!state.phase().serves()) {
      return state.phase().parks()
          ? new KvResult.Parked()
          : new KvResult.WrongOwner(state.forward());
    }
    // SAFETY votes-find-no-due-key: a lock or an earlier entry may have left one
    if (!parts.clear(prepare.part())) {
      return new KvResult.NeedsTime();
    }
    Vote vote = parts.vote(prepare.part());
    // After a false compare, the writes of "then" are neither checked nor locked.
    KvCommand.Prepare kept = vote.holds() ? prepare : prepare.withoutThen();
    Optional<Lock> held = table.index().get(prepare.lock());
    if (held.isPresent()) {
      return held.get().prepare().part().claims().equals(kept.part().claims())
          ? prepared(held.get(), vote)
          : new KvResult.Refused(KvResult.Reason.MALFORMED);
    }
    // SAFETY locks-exclude-locks: both transactions would act on the same old value
    if (table.index().blocks(prepare.part())) {
      return new KvResult.Locked();
    }
    long ticket = states.get(prepare.shard()).tally().counter();
    return table.hasRoomForLock(prepare.shard())
        ? take(new Lock(kept.with(parts.started(kept.part())), ticket), vote)
        : new KvResult.Refused(KvResult.Reason.TRANSACTIONS_FULL);
  }

  private KvResult take(Lock lock, Vote vote) throws StoreDamage {
    Optional<Answer.Kind> obstacle = parts.obstacle(lock.prepare().part());
    // SAFETY a-vote-is-a-promise: no write may fail after the decision
    if (obstacle.isPresent()) {
      return new KvResult.Answered(Answer.of(obstacle.get()));
    }

    if (!vote.fits()) {
      return new KvResult.Refused(KvResult.Reason.READ_LIMIT);
    }
    table.add(lock);
    return prepared(lock, vote);
  }

  private KvResult prepared(Lock lock, Vote vote) throws StoreDamage {
    return new KvResult.Prepared(vote, lock.ticket(), parts.foreseen(lock.prepare().part()));
  }

  /** The caller has checked that the shard is served here. */
  void resolve(Step.Resolve resolve) throws StoreDamage {
    Optional<Lock> lock = table.index().get(resolve.lock());
    if (lock.isEmpty()) {
      return;
    }
    table.free(lock.get());
    // SAFETY only-the-voting-lock-writes: a late duplicate of the prepare must not write again
    if (lock.get().ticket() == resolve.verdict().ticket()) {
      parts.apply(lock.get().prepare().part(), resolve.verdict().branch());
    }
  }
}
