package io.flotilla.shardkv.rules;

import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.Lock;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.command.Step;
import io.flotilla.shardkv.rules.command.Vote;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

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
    if (prepare.followsOutline()) {
      return held.isPresent()
          ? extend(held.get(), kept, vote)
          : new KvResult.Refused(KvResult.Reason.LOCK_GONE);
    } else if (held.isPresent()) {
      return repeat(held.get().prepare(), kept, held.get().ticket(), vote);
    }
    // SAFETY locks-exclude-locks: both transactions would act on the same old value
    if (table.index().blocks(prepare.part())) {
      return new KvResult.Locked();
    }
    long ticket = states.get(prepare.shard()).tally().counter();
    return table.hasRoomForLock(prepare.shard())
        ? take(kept, ticket, vote)
        : new KvResult.Refused(KvResult.Reason.TRANSACTIONS_FULL);
  }

  /** Adds a portion to the lock of its outline. */
  private KvResult extend(Lock lock, KvCommand.Prepare portion, Vote vote) throws StoreDamage {
    int place = portion.portion() - KvCommand.Prepare.OUTLINE - 1;
    if (lock.prepare().portion() != KvCommand.Prepare.OUTLINE || place > lock.portions().size()) {
      return new KvResult.Refused(KvResult.Reason.LOCK_GONE);
    }
    // SAFETY portions-count-once: a repeated command must get its vote, and add no writes
    if (place < lock.portions().size()) {
      return repeat(lock.portions().get(place), portion, lock.ticket(), vote);
    }
    // SAFETY portions-stay-in-their-outline: another transaction may have locked any other key
    if (!isWithin(lock, portion.part())) {
      return new KvResult.Refused(KvResult.Reason.MALFORMED);
    }
    return table.hasRoomForPortion(lock.id())
        ? take(portion.with(portion.part().withoutComparedValues()), lock.ticket(), vote)
        : new KvResult.Refused(KvResult.Reason.TRANSACTIONS_FULL);
  }

  /** The writes of a key must also share one portion, because they are checked together. */
  private static boolean isWithin(Lock lock, Part portion) {
    for (Branch branch : Branch.values()) {
      Set<Part.Key> written = new LinkedHashSet<>();
      portion.writes(branch).forEach(write -> written.add(write.key()));
      if (lock.writes(branch).stream().anyMatch(write -> written.contains(write.key()))) {
        return false;
      }
    }
    Set<Part.Claim> unlocked = new LinkedHashSet<>(portion.claims());
    for (Part.Claim claim : lock.prepare().part().claims()) {
      unlocked.remove(claim);
      unlocked.remove(new Part.Claim(claim.key(), false, claim.range()));
    }
    return unlocked.isEmpty();
  }

  private KvResult repeat(KvCommand.Prepare stored, KvCommand.Prepare again, long ticket, Vote vote)
      throws StoreDamage {
    return stored.portion() == again.portion()
            && stored.part().claims().equals(again.part().claims())
        ? prepared(stored.part(), ticket, vote)
        : new KvResult.Refused(KvResult.Reason.MALFORMED);
  }

  private KvResult take(KvCommand.Prepare prepare, long ticket, Vote vote) throws StoreDamage {
    Part part = parts.started(prepare.part());
    Optional<Answer.Kind> obstacle = parts.obstacle(part);
    // SAFETY a-vote-is-a-promise: no write may fail after the decision
    if (obstacle.isPresent()) {
      return new KvResult.Answered(Answer.of(obstacle.get()));
    }

    if (!vote.fits()) {
      return new KvResult.Refused(KvResult.Reason.READ_LIMIT);
    }
    table.add(prepare.with(part), ticket);
    return prepared(part, ticket, vote);
  }

  private KvResult prepared(Part part, long ticket, Vote vote) throws StoreDamage {
    return new KvResult.Prepared(vote, ticket, parts.foreseen(part));
  }

  /** The caller has checked that the shard is served here. */
  void resolve(Step.Resolve resolve) throws StoreDamage {
    Optional<Lock> lock = table.index().get(resolve.lock());
    if (lock.isEmpty()) {
      return;
    }
    table.free(lock.get());
    // SAFETY only-whole-locks-write: a forced recovery may have lost some of the portions
    if (!lock.get().isWhole()) {
      return;
    }
    // SAFETY only-the-voting-lock-writes: a late duplicate of the prepare must not write again
    if (lock.get().ticket() == resolve.verdict().ticket()) {
      parts.apply(lock.get(), resolve.verdict().branch());
    }
  }
}
