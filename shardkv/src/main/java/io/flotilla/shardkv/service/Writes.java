package io.flotilla.shardkv.service;

import com.google.protobuf.ByteString;
import io.flotilla.base.Meter;
import io.flotilla.base.check.Check;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.TransactionLimits;
import io.flotilla.raft.ProposeResult;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.group.ReservedCodec;
import io.flotilla.shardkv.rules.KvCommand;
import io.flotilla.shardkv.rules.KvResult;
import io.flotilla.shardkv.rules.Now;
import io.flotilla.shardkv.rules.ShardState;
import io.flotilla.shardkv.service.message.Answers;
import io.flotilla.shardkv.service.message.Intake;
import io.flotilla.shardkv.service.message.RangeSteps;
import io.flotilla.shardkv.service.message.Refusals;
import io.flotilla.shardkv.service.message.TransactionAnswers;
import io.flotilla.shardkv.service.message.TransactionIntake;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;

/** Proposes admitted writes to their group and answers them once applied. Owned by the loop. */
final class Writes {
  /** Checks a write again after it was delayed, or had no effect because its shard was frozen. */
  interface Admission {
    void admit(PendingOperation operation, boolean mayDelay);
  }

  private final WriteBrake brake;
  private final ExpiryGate expiry;
  private final Admission admission;
  private final LockQueues locks;
  private final SpaceGate space;
  private final DoubleSupplier pressure;
  private final Meter meter;
  private final IntSupplier level;

  Writes(
      EventLoop loop,
      ExpiryGate expiry,
      Admission admission,
      LockQueues locks,
      Shortages shortages,
      Meter meter,
      IntSupplier level) {
    this.level = level;
    this.space = new SpaceGate(shortages, admission, meter);
    this.pressure = shortages.pressure();
    this.locks = locks;
    this.meter = meter;
    this.brake = new WriteBrake(loop);
    this.expiry = expiry;
    this.admission = admission;
  }

  /**
   * @param mayDelay false if the brake has just delayed this write
   */
  void write(OpenGroup group, PendingOperation operation, boolean mayDelay) {
    if (!mayDelay || !isDelayed(group, operation)) {
      space.pass(group, operation, () -> propose(group, operation));
    }
  }

  /** Whether the write was delayed, or refused because too many are delayed. */
  private boolean isDelayed(OpenGroup group, PendingOperation operation) {
    ShardState state = group.machine().shard(operation.request().getShard());
    long delay = WriteBrake.delayNanos(state, group.machine().sizes());
    if (operation.request().hasDecide()) {
      for (ByteString key : TransactionLimits.keys(operation.request().getDecide().getPart())) {
        ShardState other =
            group.machine().shard(KeySlot.shard(key, operation.request().getShardCount()));
        delay = Math.max(delay, WriteBrake.delayNanos(other, group.machine().sizes()));
      }
    }
    delay = Math.max(delay, paceNanos(operation.request()));
    if (delay == 0) {
      return false;
    }
    if (!brake.delay(delay, () -> admission.admit(operation, false))) {
      operation.complete(Refusals.busy());
    }
    return true;
  }

  /** A decision with participants is not paced, because others wait for its locks. */
  private long paceNanos(Operation request) {
    double now = pressure.getAsDouble();
    if (now == 0 || request.getDecide().getParticipantsCount() > 0) {
      return 0;
    }
    long nanos = brake.paceNanos(now, request.getSerializedSize());
    if (nanos > 0) {
      meter.count("flotilla_shard_paced_writes_total", 1);
    }
    return nanos;
  }

  /** A plain put replaces its key, due or not. */
  private void propose(OpenGroup group, PendingOperation operation) {
    Operation request = operation.request();
    if (request.hasReservedStep()) {
      propose(group, operation, ReservedCodec.command(request).orElseThrow());
    } else if (request.hasPut()) {
      propose(group, operation, Intake.command(request, Now.UNKNOWN));
    } else if (request.getDecide().getParticipantsCount() > 0
        && group.raft().pauses(PausableGroup.Pause.DECIDES)) {
      group.raft().postpone(request.getSerializedSize(), () -> admission.admit(operation, true));
    } else {
      expiry
          .timeOfWrite(group, operation)
          .ifPresent(
              now -> propose(group, operation, expiry.dated(group, now, command(operation, now))));
    }
  }

  private void propose(OpenGroup group, PendingOperation operation, KvCommand dated) {
    KvCommand command = dated.bare();
    if (!locks.pass(group, operation, command)) {
      return;
    }
    ByteString entry = KvCommandCodec.encode(dated);
    space.began(operation.request());
    if (command instanceof KvCommand.Prepare prepare) {
      Runnable unreserve = locks.reserve(group, prepare);
      group
          .raft()
          .propose(
              entry,
              result -> {
                unreserve.run();
                proposed(operation, result);
              });
    } else if (command instanceof KvCommand.DeleteRange step) {
      group.raft().propose(entry, result -> stepped(group, operation, step, result));
    } else {
      group.raft().propose(entry, result -> proposed(operation, result));
    }
    operation.joined(group.raft().proposalRound());
  }

  private void stepped(
      OpenGroup group,
      PendingOperation operation,
      KvCommand.DeleteRange step,
      ProposeResult<KvResult> result) {
    if (result instanceof ProposeResult.Applied<KvResult> applied
        && applied.result() instanceof KvResult.Stepped stepped) {
      locks.stepped(group, step, stepped.answer());
      operation.complete(RangeSteps.outcome(operation.request(), stepped.answer(), stepped.next()));
    } else {
      proposed(operation, result);
    }
  }

  private KvCommand command(PendingOperation operation, Now now) {
    Operation request = operation.request();
    if (request.hasDeleteRange()) {
      return RangeSteps.command(request, level.getAsInt());
    }
    if (request.hasDecide()) {
      KvCommand.Decide decide =
          TransactionIntake.decide(request, LockQueues.mayWait(operation), now, level.getAsInt());
      return locks.mustYield(operation, decide.part()) ? decide.aborted() : decide;
    }
    return request.hasPrepare()
        ? TransactionIntake.prepare(request, now, level.getAsInt())
        : Intake.command(request, now);
  }

  private void proposed(PendingOperation operation, ProposeResult<KvResult> result) {
    space.ended(operation.request());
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
    if (result instanceof KvResult.Answered || result instanceof KvResult.Prepared) {
      locks.endPriorities(operation.request());
    }
    if (result instanceof KvResult.Answered answered) {
      Outcome outcome = Answers.of(operation.request(), answered.answer());
      if (outcome.hasDecide()) {
        meter.count("flotilla_txn_outcomes_total", outcome.getDecide().getOutcome().name(), 1);
      }
      operation.complete(outcome);
    } else if (result instanceof KvResult.Prepared prepared) {
      operation.complete(
          TransactionAnswers.prepared(operation.request().getPrepare().getPart(), prepared));
    } else if (result instanceof KvResult.WrongOwner wrong) {
      operation.complete(Refusals.wrongOwner(wrong.forward()));
    } else if (result instanceof KvResult.Refused refused) {
      operation.complete(Refusals.refused(refused.reason()));
    } else {
      if (result instanceof KvResult.NeedsTime) {
        operation.metLifetime();
      } else {
        Check.that(
            result instanceof KvResult.Parked || result instanceof KvResult.Locked,
            "a write has the result %s",
            result);
      }
      // It had no effect, so it waits like later calls.
      operation.joined(Optional.empty());
      admission.admit(operation, true);
    }
  }
}
