package io.flotilla.shardkv.service.message;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.Answer;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * All that a node needs to know about one kind of write to a key. {@link OperationTable} lists
 * them.
 *
 * @param key selects the shard, and needs the right to write
 * @param expiry the requested lifetime, whose lease needs that right too
 * @param addsData whether it is refused above a disk's quota
 * @param problem why its arguments are invalid; empty if they are valid
 * @param change converts a valid call
 * @param done the answer if the change took effect
 * @param notDone the answer if its condition did not hold
 * @param response converts those two answers
 */
public record KeyWrite(
    Function<Operation, ByteString> key,
    Function<Operation, Expiry> expiry,
    Predicate<Operation> addsData,
    Function<Operation, Optional<String>> problem,
    BiFunction<Operation, TimeBounds, Change> change,
    Answer.Kind done,
    Answer.Kind notDone,
    Response response) {
  /** Sets the result of an outcome. */
  public interface Response {
    Outcome.Builder set(Outcome.Builder outcome, boolean isDone, long version);
  }

  boolean gives(Answer answer) {
    return answer.kind() == done || answer.kind() == notDone;
  }

  Outcome outcome(long call, Answer answer) {
    return response
        .set(Outcome.newBuilder().setCall(call), answer.kind() == done, answer.version())
        .build();
  }
}
