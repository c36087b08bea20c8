package io.flotilla.shardkv.service.message;

import io.flotilla.base.shard.ExpiryLimits;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.group.ScanPage;
import io.flotilla.shardkv.rules.Answer;
import io.flotilla.shardkv.store.PageRow;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.v1.AppendResponse;
import io.flotilla.v1.CompareAndSetResponse;
import io.flotilla.v1.DeleteIfVersionResponse;
import io.flotilla.v1.DeleteResponse;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.IncrementResponse;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.LeaseResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.PutIfVersionResponse;
import io.flotilla.v1.PutResponse;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import io.flotilla.v1.TransactionOutcome;
import java.util.Optional;

/** Converts the state machine's answers to client outcomes. Pure. */
public final class Answers {
  private Answers() {}

  public static Outcome of(Operation operation, Answer answer) {
    return switch (answer.kind()) {
      case WRITTEN -> written(operation, answer.version());
      case DELETED -> operation.hasDeleteIfVersion() ? deletedIfVersion(true, 0) : deleted(true);
      case NOT_DELETED -> deletedIfVersion(false, answer.version());
      case INCREMENTED -> incremented(answer.version());
      case NOT_A_NUMBER -> Refusals.invalid("the key's value is not a decimal 64-bit integer");
      case OVERFLOW -> Refusals.invalid("the sum does not fit a signed 64-bit integer");
      case NOT_FOUND -> deleted(false);
      case SWAPPED -> swapped(true, answer.version());
      case NOT_SWAPPED -> swapped(false, answer.version());
      case STORED -> stored(operation, true, answer.version());
      case NOT_STORED -> stored(operation, false, answer.version());
      case NO_LEASE -> operation.hasLease() ? stored(operation, false, 0) : Refusals.leaseExpired();
      case OTHER_LEASE -> Refusals.invalid("the key already has another lease");
      case LEASE_FULL ->
          Refusals.invalid("a lease has at most " + ExpiryLimits.LEASE_KEYS_MAX + " keys");
      case TOOK_THEN -> TransactionAnswers.decided(TransactionOutcome.TOOK_THEN);
      case TOOK_OTHERWISE -> TransactionAnswers.decided(TransactionOutcome.TOOK_OTHERWISE);
      case ABORTED -> TransactionAnswers.decided(TransactionOutcome.ABORTED);
      case KEY_LIMIT -> Refusals.invalid("a key has 1 to " + KeyLimits.KEY_BYTES_MAX + " bytes");
      case VALUE_LIMIT ->
          Refusals.invalid("a value has at most " + KeyLimits.VALUE_BYTES_MAX + " bytes");
    };
  }

  public static Outcome got(Optional<Row> row) {
    GetResponse.Builder response = GetResponse.newBuilder();
    row.ifPresent(
        found ->
            response
                .setFound(true)
                .setValue(found.value())
                .setVersion(found.counter())
                .setExpiresAtMs(found.lifetime().expiresAt())
                .setLease(found.lifetime().lease()));
    return Outcome.newBuilder().setGet(response).build();
  }

  public static Outcome withoutValue(Outcome got) {
    return Outcome.newBuilder().setGet(got.getGet().toBuilder().clearValue()).build();
  }

  public static Outcome scanned(ScanRequest scan, ScanPage page) {
    ScanResponse.Builder response =
        ScanResponse.newBuilder()
            .setMore(page.more())
            .addAllCovered(page.covered())
            .addAllPositions(page.counters());
    // The ExpiryGate must see rows that expire, and skips them afterwards.
    boolean isCounted =
        scan.getCountOnly()
            && page.rows().stream().noneMatch(each -> each.row().lifetime().isLimited());
    int skipped = isCounted ? Math.max(0, page.rows().size() - 1) : 0;
    response.setSkipped(skipped).setRanged(scan.getReverse() || !scan.getFrom().isEmpty());
    for (PageRow each : page.rows().subList(skipped, page.rows().size())) {
      response.addRows(
          KeyValue.newBuilder()
              .setKey(each.key())
              .setValue(each.row().value())
              .setVersion(each.row().counter())
              .setExpiresAtMs(each.row().lifetime().expiresAt())
              .setLease(each.row().lifetime().lease())
              .setOmittedBytes(each.omittedBytes()));
    }
    return Outcome.newBuilder().setScan(response).build();
  }

  private static Outcome written(Operation operation, long version) {
    return operation.hasAppend()
        ? Outcome.newBuilder().setAppend(AppendResponse.newBuilder().setVersion(version)).build()
        : Outcome.newBuilder().setPut(PutResponse.newBuilder().setVersion(version)).build();
  }

  private static Outcome deleted(boolean existed) {
    return Outcome.newBuilder().setDelete(DeleteResponse.newBuilder().setExisted(existed)).build();
  }

  private static Outcome deletedIfVersion(boolean deleted, long version) {
    return Outcome.newBuilder()
        .setDeleteIfVersion(
            DeleteIfVersionResponse.newBuilder().setDeleted(deleted).setVersion(version))
        .build();
  }

  private static Outcome incremented(long sum) {
    return Outcome.newBuilder().setIncrement(IncrementResponse.newBuilder().setValue(sum)).build();
  }

  private static Outcome swapped(boolean swapped, long version) {
    return Outcome.newBuilder()
        .setCompareAndSet(
            CompareAndSetResponse.newBuilder().setSwapped(swapped).setVersion(version))
        .build();
  }

  /** The outcome of a conditional write, or of a call on a lease. */
  private static Outcome stored(Operation operation, boolean isStored, long version) {
    PutIfVersionResponse.Builder response =
        PutIfVersionResponse.newBuilder().setStored(isStored).setVersion(version);
    Outcome.Builder outcome = Outcome.newBuilder();
    switch (operation.getRequestCase()) {
      case PUT_WITH -> outcome.setPutWith(response);
      case TOUCH -> outcome.setTouch(response);
      case LEASE -> outcome.setLease(LeaseResponse.newBuilder().setId(version));
      default -> outcome.setPutIfVersion(response);
    }
    return outcome.build();
  }
}
