package io.flotilla.shardkv.service.message;

import io.flotilla.base.shard.KeySlot;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.group.ReservedCodec;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.state.Eras;
import io.flotilla.shardkv.rules.state.Reservation;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.ReservedStepResponse;
import java.util.Optional;

/** Validates and answers the calls about a shard's reservation. */
public final class ReservedCalls {
  private ReservedCalls() {}

  static Optional<String> problemOf(Operation operation) {
    if (!operation.hasReservedStep()) {
      return Optional.empty();
    }
    if (ReservedCodec.command(operation).isEmpty()) {
      return Optional.of("the step of the reservation is malformed or too large");
    }
    int shard = operation.getShard();
    return operation.getReservedStep().getWrite().getRowsList().stream()
            .allMatch(row -> KeySlot.shard(row.getKey(), operation.getShardCount()) == shard)
        ? Optional.empty()
        : Optional.of("a key does not belong to shard " + shard);
  }

  /** The command for a valid step. */
  public static KvCommand command(Operation operation) {
    Operation.Builder logged = operation.toBuilder();

    logged.getReservedStepBuilder().setMarksRewrites(true);
    return ReservedCodec.command(logged.build()).orElseThrow();
  }

  /** The answer for a shard that {@code machine} serves. */
  public static Outcome look(KvMachine machine, Operation request, int level) {
    int shard = request.getShard();
    int note = request.getReservation().getNote();
    try {
      Reservation reservation = machine.reservation(shard);
      ReservationResponse.Builder response =
          ReservationResponse.newBuilder()
              .setFeatureLevel(level)
              .setPurposeValue(reservation.use().code())
              .setLineage(ReservedCodec.message(reservation.lineage()));
      // SAFETY a-role-shows-no-memo: every user may ask, and a standby's memo has password hashes
      if (request.hasRole()) {
        return Outcome.newBuilder().setRole(response).build();
      }
      response
          .setWriter(reservation.writer())
          .setRecovered(reservation.content() == Reservation.Content.RECOVERED)
          .setMemo(reservation.memo())
          .setMomentMs(reservation.momentMillis())
          .setRows(machine.shard(shard).tally().rows())
          .setCounter(machine.shard(shard).tally().counter())
          .setShardCount(request.getShardCount());
      Eras eras = machine.shard(shard).tally().eras();
      response.addEras(eras.current()).addEraStarts(eras.since());
      eras.earlier().forEach(era -> response.addEras(era.id()).addEraStarts(era.since()));
      if (note > 0) {
        machine.note(shard, note).ifPresent(response::setNote);
      }
      return Outcome.newBuilder().setReservation(response).build();
    } catch (StoreDamage damage) {
      return Refusals.notLeader(0);
    }
  }

  static Outcome stepped(Answer answer) {
    boolean hasMore = answer.kind() == Answer.Kind.RANGE_GOES_ON;
    return Outcome.newBuilder()
        .setReservedStep(
            ReservedStepResponse.newBuilder()
                .setDone(hasMore || answer.kind() == Answer.Kind.STORED)
                .setMore(hasMore))
        .build();
  }
}
