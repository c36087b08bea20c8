package io.flotilla.shardkv.service.message;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.client.TransactionLimits;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.v1.DecideResponse;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.Refusal;

/** Builds refusals. All except "unknown" guarantee that the attempt had no effect. */
public final class Refusals {
  private Refusals() {}

  public static Outcome notLeader(int leader) {
    return Outcome.newBuilder()
        .setRefusal(Refusal.newBuilder().setCode(Refusal.Code.NOT_LEADER).setLeader(leader))
        .build();
  }

  public static Outcome wrongOwner(ShardState.Forward forward) {
    return Outcome.newBuilder()
        .setRefusal(
            Refusal.newBuilder()
                .setCode(Refusal.Code.WRONG_OWNER)
                .setOwner(forward.gid())
                .setOwnerEpoch(forward.epoch()))
        .build();
  }

  public static Outcome busy() {
    return busy("a limit of this node is reached");
  }

  public static Outcome busy(String message) {
    return of(Refusal.Code.BUSY, message);
  }

  /** It has no code of its own, because released clients take an unknown code for "unknown". */
  public static Outcome noSpace(String disk) {
    return Outcome.newBuilder()
        .setRefusal(busy(disk).getRefusal().toBuilder().setNoSpace(true))
        .build();
  }

  /** Released clients do not know the flag, and fail the call at once for its code. */
  static Outcome reserved(String message) {
    return Outcome.newBuilder()
        .setRefusal(invalid(message).getRefusal().toBuilder().setReserved(true))
        .build();
  }

  static Outcome restoring() {
    String message =
        "this cluster is being restored; wait for 'ctl restore', or run it again if it has stopped";
    return Outcome.newBuilder()
        .setRefusal(reserved(message).getRefusal().toBuilder().setRestoring(true))
        .build();
  }

  static Outcome superseded(Lineage lineage) {
    String message =
        "this cluster is no longer the primary; use its successor at "
            + String.join(",", lineage.getSuccessorEndpointsList());
    return Outcome.newBuilder()
        .setRefusal(reserved(message).getRefusal().toBuilder().setLineage(lineage))
        .build();
  }

  public static Outcome invalid(String message) {
    return of(Refusal.Code.INVALID_ARGUMENT, message);
  }

  static Outcome leaseExpired() {
    return of(Refusal.Code.LEASE_EXPIRED, "the lease has expired or was revoked");
  }

  public static Outcome outOfTime() {
    return of(Refusal.Code.UNAVAILABLE, "deadline exceeded; nothing was changed");
  }

  /** The deadline has passed while the call waited for {@code what}. */
  public static Outcome outOfTime(String what) {
    return unavailable(outOfTime().getRefusal().getMessage() + ": it waited for " + what);
  }

  public static Outcome unavailable(String message) {
    return of(Refusal.Code.UNAVAILABLE, message);
  }

  public static Outcome unknown() {
    return unknown("proposed, but leadership was lost before it was applied");
  }

  public static Outcome unknown(String message) {
    return of(Refusal.Code.UNKNOWN, message);
  }

  /** The refusal for a failed check of {@link OperationRights}. */
  public static Outcome notAdmitted(RpcFailure failure) {
    Refusal.Code code =
        switch (failure.code()) {
          case UNAUTHENTICATED -> Refusal.Code.UNAUTHENTICATED;
          case PERMISSION_DENIED -> Refusal.Code.PERMISSION_DENIED;
          case SESSION_EXPIRED -> Refusal.Code.SESSION_EXPIRED;
          case BUSY -> Refusal.Code.BUSY;
          default -> Refusal.Code.UNAVAILABLE;
        };
    return of(code, failure.message());
  }

  public static Outcome refused(KvResult.Reason reason) {
    return switch (reason) {
      case BUSY ->
          of(
              Refusal.Code.BUSY,
              "the table of sessions and leases is full, or a leased key is locked");
      case TRANSACTIONS_FULL -> of(Refusal.Code.BUSY, "too many transactions are unfinished");
      case READ_LIMIT -> readsTooMuch();
      case LOCK_GONE -> TransactionAnswers.LOCKED;
      case STALE -> of(Refusal.Code.STALE, "seq is below first_incomplete");
      case SESSION_EXPIRED -> of(Refusal.Code.SESSION_EXPIRED, "the session has expired");
      case REQUEST_EXPIRED ->
          Outcome.newBuilder().setDecide(DecideResponse.newBuilder().setIsOpExpired(true)).build();
      case REQUEST_USED ->
          invalid("the operation id was rejected before, or is the id of another write");
      case MALFORMED -> invalid("the operation is malformed");
    };
  }

  private static Outcome readsTooMuch() {
    Refusal refusal = invalid(TransactionLimits.READS_TOO_LARGE).getRefusal();
    return Outcome.newBuilder().setRefusal(refusal.toBuilder().setReadsTooMuch(true)).build();
  }

  private static Outcome of(Refusal.Code code, String message) {
    return Outcome.newBuilder()
        .setRefusal(Refusal.newBuilder().setCode(code).setMessage(message))
        .build();
  }
}
