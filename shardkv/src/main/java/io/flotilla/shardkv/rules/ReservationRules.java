package io.flotilla.shardkv.rules;

import io.flotilla.base.check.Check;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;

/**
 * Gives a shard to one writer, and applies that writer's steps. A restore and a mirror write in
 * this way. Pure over states and rows.
 */
final class ReservationRules {
  private static final KvResult DONE = new KvResult.Answered(Answer.of(Answer.Kind.STORED));
  private static final KvResult FENCED = new KvResult.Answered(Answer.of(Answer.Kind.NOT_STORED));
  private static final KvResult BUSY = new KvResult.Refused(KvResult.Reason.BUSY);

  private final ShardStates states;
  private final ReservationRows reservations;
  private final KeyRules keys;
  private final TransactionRows transactions;

  ReservationRules(
      ShardStates states,
      ReservationRows reservations,
      KeyRules keys,
      TransactionRows transactions) {
    this.states = states;
    this.reservations = reservations;
    this.keys = keys;
    this.transactions = transactions;
  }

  /** The caller has checked that the shard is served here, and that the step is no retry. */
  KvResult execute(KvCommand.Reserved command) throws StoreDamage {
    int shard = command.shard();
    Reservation now = reservations.get(shard);
    ReservedStep step = command.step();
    if (step instanceof ReservedStep.Reserve reserve) {
      return reserve(shard, now, command.writer(), reserve);
    }
    // SAFETY only-the-holder-writes: a step of an earlier writer may still be in flight
    if (!now.isHeldBy(command.writer())) {
      return FENCED;
    }
    if (step instanceof ReservedStep.Write write) {
      return write(shard, write.entries());
    } else if (step instanceof ReservedStep.Remember remember) {
      reservations.set(shard, now.remembering(remember));
    } else if (step instanceof ReservedStep.PutNote note) {
      reservations.put(shard, note.number(), note.content());
    } else if (step instanceof ReservedStep.Release release) {
      reservations.dropNotes(shard);
      reservations.set(shard, now.passedTo(Reservation.Use.FREE, now.writer() + 1));
      // SAFETY release-raises-the-counter: the old cluster has issued versions up to the floor
      states.raiseCounter(shard, release.floor());
    } else {
      Check.that(step instanceof ReservedStep.DropNotes, "no rule for %s", step.getClass());
      reservations.dropNotes(shard);
    }
    return DONE;
  }

  private KvResult reserve(int shard, Reservation now, long writer, ReservedStep.Reserve reserve)
      throws StoreDamage {
    boolean isFree = now.use() == Reservation.Use.FREE;
    // SAFETY writers-only-ascend: a late reserve must not bring a fenced writer back
    if (writer < now.writer()) {
      return FENCED;
    }
    // SAFETY released-shards-stay-free: the writer has looked before applications began to write
    if (isFree && reserve.seen() != now.writer()) {
      return FENCED;
    }
    // SAFETY reserve-waits-for-locks: a committed transaction would write after the reservation
    if (isFree && transactions.locks().stream().anyMatch(lock -> lock.id().shard() == shard)) {
      return BUSY;
    }
    reservations.set(shard, now.passedTo(reserve.use(), writer));
    states.raiseCounter(shard, reserve.floor());
    return DONE;
  }

  private KvResult write(int shard, List<ReservedStep.Entry> entries) throws StoreDamage {
    // A transaction that only reads may lock keys of a reserved shard.
    if (entries.stream().anyMatch(entry -> transactions.isLocked(entry.key()))) {
      return BUSY;
    }
    for (ReservedStep.Entry entry : entries) {
      Optional<Row> before = keys.get(shard, entry.key());
      if (entry.value().isPresent()) {
        Lifetime lifetime = new Lifetime(entry.expiresAt(), 0);
        keys.put(shard, entry.key(), before, entry.value().get(), lifetime);
      } else if (before.isPresent()) {
        keys.remove(shard, entry.key(), before.get());
      }
    }
    return DONE;
  }
}
