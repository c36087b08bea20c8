package io.flotilla.shardkv.service.message;

import com.google.protobuf.ByteString;
import io.flotilla.client.request.RangeRequests;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.v1.DeleteRangeRequest;
import io.flotilla.v1.DeleteRangeResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.Optional;

/** Validates the steps of range deletes, and converts them and their answers. Pure. */
public final class RangeSteps {
  private RangeSteps() {}

  static Optional<String> problemOf(DeleteRangeRequest request) {
    if (!request.hasStep()) {
      return Optional.of("a range delete in a Batch needs 'step'");
    }
    return request.getStep().getCeiling() < 0
        ? Optional.of("a version is at most " + Long.MAX_VALUE)
        : RangeRequests.problemOf(request);
  }

  /** The command for a valid step. */
  public static KvCommand.DeleteRange command(Operation operation) {
    DeleteRangeRequest request = operation.getDeleteRange();
    int asked = request.getStep().getKeysMax();
    return new KvCommand.DeleteRange(
        operation.getShard(),
        TransactionIntake.id(operation.getOp()),
        KeyRange.of(request.getPrefix(), request.getFrom(), request.getTo()),
        asked > 0 ? Math.min(asked, Limits.RANGE_ROWS_MAX) : Limits.RANGE_ROWS_MAX,
        request.getStep().getCeiling(),
        request.getStep().getIfUnchanged());
  }

  /** The answer is that of another write if the caller has used its id twice. */
  public static Outcome outcome(
      Operation operation, Answer answer, ByteString next, boolean isIdle) {
    DeleteRangeResponse.Builder response =
        DeleteRangeResponse.newBuilder().setShardCount(operation.getShardCount()).setIdle(isIdle);
    switch (answer.kind()) {
      case RANGE_ENDED -> response.setDeleted(answer.version());
      case RANGE_GOES_ON -> response.setDeleted(answer.version()).setMore(true).setNext(next);
      case RANGE_CHANGED -> response.setCeiling(answer.version());
      default -> {
        return Answers.of(operation, answer);
      }
    }
    return Outcome.newBuilder().setDeleteRange(response).build();
  }
}
