package io.flotilla.shardkv.top;

import com.google.protobuf.ByteString;
import io.flotilla.internal.v1.Heat;
import io.flotilla.shardkv.service.message.Intake;
import io.flotilla.shardkv.service.message.OperationTable;
import io.flotilla.shardkv.service.message.TransactionIntake;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.TransactRequest;
import io.flotilla.v1.TransactResponse;
import io.flotilla.v1.Write;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** What an answered call has done to each of its keys. Pure. */
final class CallUses {
  private CallUses() {}

  /** Whether a condition of the call did not hold, or a lock has turned it away. */
  static boolean hasLost(Operation request, Outcome outcome) {
    return switch (request.getRequestCase()) {
      case COMPARE_AND_SET -> !outcome.getCompareAndSet().getSwapped();
      case PUT_IF_VERSION -> !outcome.getPutIfVersion().getStored();
      case DELETE_IF_VERSION -> !outcome.getDeleteIfVersion().getDeleted();
      case PUT_WITH -> !outcome.getPutWith().getStored();
      case TOUCH -> request.getTouch().hasIfVersion() && !outcome.getTouch().getStored();
      case PREPARE -> !outcome.getPrepare().getVote().getSucceeded();
      // If the votes had decided it already, the conflict was in another shard.
      case DECIDE -> outcome.getDecide().getOutcome() != request.getDecide().getVotes();
      default -> false;
    };
  }

  /** Whether the call is on a prefix, which is no key but may have a tag. */
  static boolean isOnPrefix(Operation request) {
    return request.hasScan() || request.hasDeleteRange();
  }

  /** One use for each key. All have a conflict whose answer names none of them. */
  static List<Heat> of(Operation request, Outcome outcome, boolean isConflict) {
    int conflicts = isConflict ? 1 : 0;
    return switch (OperationTable.familyOf(request)) {
      case GET, WRITE -> List.of(whole(Intake.keyOf(request), request, outcome, conflicts));
      case SCAN -> List.of(whole(request.getScan().getPrefix(), request, outcome, conflicts));
      case DELETE_RANGE ->
          List.of(whole(request.getDeleteRange().getPrefix(), request, outcome, conflicts));
      case LOOK -> ofPart(request, outcome.getLook().getVote(), conflicts);
      case PREPARE -> ofPart(request, outcome.getPrepare().getVote(), conflicts);
      case DECIDE ->
          ofPart(
              request,
              TransactResponse.newBuilder().setFailed(outcome.getDecide().getFailed()).build(),
              conflicts);
      case RANGES, RESERVED_STEP, RESERVATION, UNKNOWN -> List.of();
    };
  }

  private static Heat whole(ByteString key, Operation request, Outcome outcome, int conflicts) {
    Heat.Builder use = Heat.newBuilder().setName(key).setConflicts(conflicts);
    use.setBytes((long) request.getSerializedSize() + outcome.getSerializedSize());
    return (Intake.isRead(request) ? use.setReads(1) : use.setWrites(1)).build();
  }

  /** A key that is compared and not written counts as read. */
  private static List<Heat> ofPart(Operation request, TransactResponse vote, int conflicts) {
    TransactRequest part = TransactionIntake.request(request);
    Map<ByteString, Heat.Builder> uses = new LinkedHashMap<>();
    if (!request.hasLook()) {
      for (List<Write> branch : List.of(part.getThenList(), part.getOtherwiseList())) {
        branch.forEach(write -> use(uses, write.getKey(), write.getSerializedSize()).setWrites(1));
      }
    }
    part.getComparesList().stream()
        .map(compare -> use(uses, compare.getKey(), compare.getSerializedSize()))
        .filter(use -> use.getWrites() == 0)
        .forEach(use -> use.setReads(1));
    part.getReadsList().forEach(key -> use(uses, key, key.size()).setReads(1));
    vote.getRowsList().forEach(row -> use(uses, row.getKey(), row.getSerializedSize()));
    ByteString blamed = vote.getFailed().getKey();
    return uses.values().stream()
        .map(use ->
            use.setConflicts(blamed.isEmpty() || blamed.equals(use.getName()) ? conflicts : 0)
                .build())
        .toList();
  }

  private static Heat.Builder use(Map<ByteString, Heat.Builder> uses, ByteString key, int bytes) {
    Heat.Builder use = uses.computeIfAbsent(key, name -> Heat.newBuilder().setName(name));
    return use.setBytes(use.getBytes() + bytes);
  }
}
