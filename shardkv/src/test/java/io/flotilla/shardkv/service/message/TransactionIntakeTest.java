package io.flotilla.shardkv.service.message;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.client.SumBounds;
import io.flotilla.client.Transaction;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.v1.DecideRequest;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Write;
import org.junit.jupiter.api.Test;

/** What the increments of a transaction become in the log. */
final class TransactionIntakeTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @Test
  void onlyAnIncrementWithBoundsBecomesACompare() {
    assertThat(partOf(Transaction.increment(KEY, 1)).compares()).isEmpty();
    assertThat(partOf(Transaction.increment(KEY, 1, SumBounds.atMost(9))).compares())
        .singleElement()
        .isInstanceOf(Part.SumWithin.class);
  }

  @Test
  void aPortionNeedsTheMarkThatOlderNodesRefuse() {
    Operation.Builder call = Operation.newBuilder().setShardCount(1);
    call.getPrepareBuilder().setHoldMillis(1).setPortion(1).getPartBuilder().addReads(KEY);
    call.getPrepareBuilder().getTransactionBuilder().setSession(1).setSeq(1).setFirstIncomplete(1);
    assertThat(TransactionIntake.problemOf(call.build())).contains("portion is at most 0");

    call.getPrepareBuilder().getPartBuilder().setIsOfLarge(true);
    assertThat(TransactionIntake.problemOf(call.build())).isEmpty();

    // The field is unsigned, so this is the largest portion.
    call.getPrepareBuilder().setPortion(-1);
    assertThat(TransactionIntake.problemOf(call.build()).orElse("")).startsWith("portion is at");
  }

  private static Part partOf(Write write) {
    DecideRequest.Builder decide =
        DecideRequest.newBuilder().setPart(Transaction.always().then(write).request());
    Operation operation = Operation.newBuilder().setShardCount(1).setDecide(decide).build();
    return TransactionIntake.part(operation, TimeBounds.UNKNOWN);
  }
}
