package io.flotilla.client.atomically;

import com.google.protobuf.ByteString;
import io.flotilla.client.TransactionResult;
import io.flotilla.v1.FailedCondition;
import io.flotilla.v1.RangesResponse.Verdict;
import java.util.Optional;

/**
 * Reads of a run that no longer agree.
 *
 * @param key a key or prefix that has changed, if the store has named one
 * @param isInRange whether the change is in a range without a tag
 */
record Conflict(Optional<ByteString> key, boolean isInRange) {
  static Conflict at(ByteString key) {
    return new Conflict(Optional.of(key), false);
  }

  static Conflict inRange(ByteString prefix) {
    return new Conflict(prefix.isEmpty() ? Optional.empty() : Optional.of(prefix), true);
  }

  /** The cause of a transaction that has not succeeded. */
  static Conflict of(TransactionResult result) {
    return verdictOf(result) == Verdict.VERDICT_UNSPECIFIED
        ? new Conflict(result.failed().map(FailedCondition::getKey), false)
        : inRange(result.failed().orElseThrow().getKey());
  }

  /** What the check of ranges has said, if that has failed the transaction. */
  static Verdict verdictOf(TransactionResult result) {
    return result.failed().orElse(FailedCondition.getDefaultInstance()).getRanges();
  }
}
