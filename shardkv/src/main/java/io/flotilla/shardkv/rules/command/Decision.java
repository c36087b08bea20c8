package io.flotilla.shardkv.rules.command;

import java.util.List;

/** The outcome of a transaction, kept at home until all its participants have applied it. */
public record Decision(TransactionId id, Branch branch, List<Participant> participants) {
  /** A prepared shard, and the {@link Lock#ticket} that came with its vote. */
  public record Participant(int shard, long ticket) {}

  /** The step that carries this decision to a participant. */
  public Step.Resolve resolve(Participant participant) {
    return new Step.Resolve(
        new Lock.Id(participant.shard(), id), new Verdict(branch, participant.ticket()));
  }

  /** The verdict for a lock in {@code shard}. */
  public Verdict verdict(int shard) {
    return participants.stream()
        .filter(each -> each.shard() == shard)
        .map(each -> new Verdict(branch, each.ticket()))
        .findFirst()
        .orElse(Verdict.RELEASE);
  }
}
