package io.flotilla.shardkv.service;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.ProposeResult;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.rules.KvResult;
import io.flotilla.shardkv.rules.ShardState;
import java.util.Optional;

/** Proposes admitted writes to their group and answers them once applied. Owned by the loop. */
final class Writes {
  /** Checks a write again after it was delayed, or had no effect because its shard was frozen. */
  interface Admission {
    void admit(PendingOperation operation, boolean mayDelay);
  }

  private final WriteBrake brake;
  private final Admission admission;

  Writes(EventLoop loop, Admission admission) {
    this.brake = new WriteBrake(loop);
    this.admission = admission;
  }

  /**
   * @param mayDelay false if the brake has just delayed this write
   */
  void write(OpenGroup group, PendingOperation operation, boolean mayDelay) {
    if (!mayDelay || !isDelayed(group, operation)) {
      propose(group, operation);
    }
  }

  /** Whether the write was delayed, or refused because too many are delayed. */
  private boolean isDelayed(OpenGroup group, PendingOperation operation) {
    ShardState state = group.machine().shard(operation.request().getShard());
    long delay = WriteBrake.delayNanos(state, group.machine().sizes());
    if (delay == 0) {
      return false;
    }
    if (!brake.delay(delay, () -> admission.admit(operation, false))) {
      operation.complete(Refusals.busy());
    }
    return true;
  }

  private void propose(OpenGroup group, PendingOperation operation) {
    group
        .raft()
        .propose(
            KvCommandCodec.encode(Intake.command(operation.request())),
            result -> proposed(operation, result));
    operation.joined(group.raft().proposalRound());
  }

  private void proposed(PendingOperation operation, ProposeResult<KvResult> result) {
    if (result instanceof ProposeResult.Applied<KvResult> applied) {
      applied(operation, applied.result());
    } else if (result instanceof ProposeResult.NotLeader<KvResult> refused) {
      operation.complete(Refusals.notLeader(refused.leader()));
    } else if (result instanceof ProposeResult.Busy<KvResult>) {
      operation.complete(Refusals.busy());
    } else {
      operation.complete(Refusals.unknown());
    }
  }

  private void applied(PendingOperation operation, KvResult result) {
    if (result instanceof KvResult.Answered answered) {
      operation.complete(Answers.of(operation.request(), answered.answer()));
    } else if (result instanceof KvResult.WrongOwner wrong) {
      operation.complete(Refusals.wrongOwner(wrong.forward()));
    } else if (result instanceof KvResult.Refused refused) {
      operation.complete(Refusals.refused(refused.reason()));
    } else {
      // It was applied after the freeze and had no effect, so it waits like later calls.
      operation.joined(Optional.empty());
      admission.admit(operation, true);
    }
  }
}
