package io.flotilla.shardkv.service.message;

import io.flotilla.shardkv.rules.KvResult;
import io.flotilla.shardkv.rules.PartRules;
import io.flotilla.shardkv.rules.txn.Vote;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.v1.DecideResponse;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.LookResponse;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.PrepareResponse;
import io.flotilla.v1.TransactRequest;
import io.flotilla.v1.TransactResponse;
import io.flotilla.v1.TransactionOutcome;
import java.util.Optional;

/** Converts the results of a transaction's calls to client outcomes. Pure. */
public final class TransactionAnswers {
  /** A prepare met a lock, and may not wait. */
  public static final Outcome LOCKED =
      Outcome.newBuilder().setPrepare(PrepareResponse.getDefaultInstance()).build();

  private TransactionAnswers() {}

  public static Outcome prepared(TransactRequest part, KvResult.Prepared prepared) {
    return Outcome.newBuilder()
        .setPrepare(
            PrepareResponse.newBuilder()
                .setVote(vote(part, prepared.vote()))
                .setTicket(prepared.ticket()))
        .build();
  }

  static Outcome decided(TransactionOutcome outcome) {
    return Outcome.newBuilder().setDecide(DecideResponse.newBuilder().setOutcome(outcome)).build();
  }

  public static Outcome looked(TransactRequest part, Optional<PartRules.Look> look) {
    if (look.isPresent() && !look.get().vote().fits()) {
      return Refusals.refused(KvResult.Reason.READ_LIMIT);
    }
    LookResponse.Builder response = LookResponse.newBuilder();
    look.ifPresent(seen -> response.setVote(vote(part, seen.vote())).addAllMarks(seen.marks()));
    return Outcome.newBuilder().setLook(response).build();
  }

  private static TransactResponse.Builder vote(TransactRequest part, Vote vote) {
    TransactResponse.Builder response = TransactResponse.newBuilder().setSucceeded(vote.holds());
    for (int i = 0; i < part.getReadsCount(); i++) {
      Optional<Row> row = vote.rows().get(i);
      if (row.isPresent()) {
        response.addRows(
            KeyValue.newBuilder()
                .setKey(part.getReads(i))
                .setValue(row.get().value())
                .setVersion(row.get().counter()));
      }
    }
    return response;
  }
}
