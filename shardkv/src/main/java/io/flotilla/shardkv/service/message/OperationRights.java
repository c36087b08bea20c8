package io.flotilla.shardkv.service.message;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.Access.Role;
import io.flotilla.base.rpc.BackupAccess;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.request.RangeRequests;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.v1.DeleteRangeRequest;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.KeyBounds;
import io.flotilla.v1.Operation;
import io.flotilla.v1.PrepareRequest;
import io.flotilla.v1.PriorityKey;
import io.flotilla.v1.RangesRequest;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.TransactRequest;
import io.flotilla.v1.Write;
import java.util.List;
import java.util.Optional;

/** The rights that each operation needs. The first node checks them, and other nodes trust it. */
public final class OperationRights {
  private OperationRights() {}

  /** Checks the keys, the session and the rate limit, in that order. */
  public static Optional<RpcFailure> admit(Operation operation, Access access) {
    return check(operation, access).or(() -> access.charge(1));
  }

  static Optional<RpcFailure> check(Operation operation, Access access) {
    Optional<RpcFailure> refusal = checkKeys(operation, access);
    if (refusal.isPresent()) {
      return refusal;
    }
    // The lock of a prepare can abort the operation that it names.
    long session =
        (operation.hasPrepare() ? operation.getPrepare().getTransaction() : operation.getOp())
            .getSession();
    return checkSession(session, access);
  }

  /**
   * Notes in an operation that its caller is above its quota. Only the leader may refuse it for
   * that, because it may be the retry of an executed write. A user cannot vouch for its own call.
   */
  public static Operation marked(Operation given, Access access) {
    Operation operation =
        given.getAddsNothing() && access.number() != 0
            ? given.toBuilder().clearAddsNothing().build()
            : given;
    operation = withReadOnlyKeys(withAllowedHold(operation, access), access);
    Optional<String> reason = access.overQuota();
    return reason.isEmpty() ? operation : operation.toBuilder().setOverQuota(reason.get()).build();
  }

  /** A long lock makes the writers of its keys miss their deadlines, so only a writer gets one. */
  private static Operation withAllowedHold(Operation operation, Access access) {
    PrepareRequest prepare = operation.getPrepare();
    if (!prepare.getPart().getIsOfLarge()
        || prepare.getHoldMillis() <= TransactionLimits.HOLD_MILLIS_MAX) {
      return operation;
    }
    List<ByteString> writable = access.writablePrefixes();
    boolean isWriter =
        TransactionLimits.keys(prepare.getPart()).stream()
            .allMatch(key -> writable.stream().anyMatch(key::startsWith));
    return isWriter
        ? operation
        : operation.toBuilder()
            .setPrepare(prepare.toBuilder().setHoldMillis(TransactionLimits.HOLD_MILLIS_MAX))
            .build();
  }

  /**
   * Only a writer of a key may extend its priority. An extension does not name its keys, so they
   * are marked when their priority is taken.
   */
  private static Operation withReadOnlyKeys(Operation operation, Access access) {
    if (operation.getRanges().hasPriority()) {
      return withReadOnlyRanges(operation, access);
    }
    if (operation.getPriorityKeysCount() == 0) {
      return operation;
    }
    List<ByteString> writable = access.writablePrefixes();
    Operation.Builder marked = operation.toBuilder();
    for (PriorityKey.Builder each : marked.getPriorityKeysBuilderList()) {
      if (writable.stream().noneMatch(each.getKey()::startsWith)) {
        each.setIsReadOnly(true);
      }
    }
    return marked.build();
  }

  private static Operation withReadOnlyRanges(Operation operation, Access access) {
    List<ByteString> writable = access.writablePrefixes();
    Operation.Builder marked = operation.toBuilder();
    for (KeyBounds range : operation.getRanges().getRangesList()) {
      if (writable.stream().noneMatch(prefixOf(range)::startsWith)) {
        marked.getRangesBuilder().getPriorityBuilder().setIsReadOnly(true);
      }
    }
    return marked.build();
  }

  private static Optional<RpcFailure> checkSession(long session, Access access) {
    // SAFETY sessions-have-one-user: another user could read recorded answers or suppress writes
    if (session != 0 && access.number() != 0 && OpId.userOf(session) != access.number()) {
      // The client opens a new session, as it must for one from before the first user.
      return Optional.of(
          new RpcFailure(
              RpcFailure.Code.SESSION_EXPIRED, "the session was not opened by this user"));
    }
    return Optional.empty();
  }

  static Optional<RpcFailure> checkKeys(Operation operation, Access access) {
    return switch (OperationTable.familyOf(operation)) {
      case GET -> checkGet(operation, access);
      case WRITE -> checkWrite(operation, access);
      case PREPARE, DECIDE, LOOK -> checkKeys(TransactionIntake.request(operation), access);
      case SCAN -> access.check(Role.READ, prefixOf(operation.getScan()));
      case RANGES -> checkRanges(operation.getRanges(), access);
      case DELETE_RANGE -> access.check(Role.WRITE, prefixOf(operation.getDeleteRange()));
      case RESERVED_STEP -> access.check(Role.ADMIN, ByteString.EMPTY);
      // A backup of a standby takes the primary's users from the memo.
      case RESERVATION ->
          operation.hasRole()
              ? access.checkLogin()
              : BackupAccess.check(access, Role.ADMIN, ByteString.EMPTY);
      // It may be an operation of a newer release, which another node would execute.
      case UNKNOWN -> access.check(Role.ADMIN, ByteString.EMPTY);
    };
  }

  /** A transaction needs the rights for both its branches. */
  public static Optional<RpcFailure> checkKeys(TransactRequest request, Access access) {
    Optional<RpcFailure> refusal = access.checkLogin();
    for (List<Write> branch : List.of(request.getThenList(), request.getOtherwiseList())) {
      for (Write write : branch) {
        refusal = refusal.or(() -> access.check(Role.WRITE, write.getKey()));
        if (write.getExpiry().hasLease()) {
          refusal =
              refusal.or(() -> access.check(Role.WRITE, write.getExpiry().getLease().getKey()));
        }
      }
    }
    for (ByteString key : TransactionLimits.keys(request)) {
      refusal = refusal.or(() -> access.check(Role.READ, key));
    }
    return refusal.or(() -> checkSession(request.getOp().getSession(), access));
  }

  private static Optional<RpcFailure> checkGet(Operation operation, Access access) {
    Optional<RpcFailure> refusal = access.check(Role.READ, Intake.keyOf(operation));
    // Renewals keep the writers of a key waiting for longer than their deadlines.
    Role role =
        operation.getPriorityMillis() == TransactionLimits.PRIORITY_RENEWAL
            ? Role.WRITE
            : Role.READ;
    for (int i = 0; i < operation.getPriorityKeysCount() && refusal.isEmpty(); i++) {
      refusal = access.check(role, operation.getPriorityKeys(i).getKey());
    }
    return refusal;
  }

  private static Optional<RpcFailure> checkRanges(RangesRequest request, Access access) {
    Optional<RpcFailure> refusal = access.checkLogin();
    for (int i = 0; i < request.getRangesCount() && refusal.isEmpty(); i++) {
      refusal = access.check(Role.READ, prefixOf(request.getRanges(i)));
    }
    return refusal;
  }

  /** A key takes up room in its lease, so it needs the right to that lease too. */
  private static Optional<RpcFailure> checkWrite(Operation operation, Access access) {
    Expiry expiry = OperationTable.writeOf(operation).expiry().apply(operation);
    Optional<RpcFailure> refusal = access.check(Role.WRITE, Intake.keyOf(operation));
    return refusal.isPresent() || !expiry.hasLease()
        ? refusal
        : access.check(Role.WRITE, expiry.getLease().getKey());
  }

  /** The longest prefix of all keys that a scan can return. */
  private static ByteString prefixOf(ScanRequest scan) {
    // A backward scan continues below its token, so the token is no lower bound there.
    boolean startsAtToken =
        !scan.getReverse() && KeyOrder.compare(scan.getAfter(), scan.getFrom()) > 0;
    ByteString shared =
        RangeRequests.sharedPrefix(
            scan.getPrefix(), startsAtToken ? scan.getAfter() : scan.getFrom(), scan.getTo());
    // A range around all pages has those of every key.
    return scan.getWithPages() && !PageKey.is(shared) ? ByteString.EMPTY : shared;
  }

  private static ByteString prefixOf(KeyBounds range) {
    return RangeRequests.sharedPrefix(range.getPrefix(), range.getFrom(), range.getTo());
  }

  private static ByteString prefixOf(DeleteRangeRequest range) {
    return RangeRequests.sharedPrefix(range.getPrefix(), range.getFrom(), range.getTo());
  }
}
