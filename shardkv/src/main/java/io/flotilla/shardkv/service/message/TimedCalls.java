package io.flotilla.shardkv.service.message;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.TimedAction;
import io.flotilla.shardkv.rules.TimedAction.Kind;
import io.flotilla.shardkv.rules.TimedAction.Term;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.IncrementRequest;
import io.flotilla.v1.LeaseRequest;
import io.flotilla.v1.Operation;
import io.flotilla.v1.PutWithRequest;
import io.flotilla.v1.TouchRequest;
import java.util.OptionalLong;

/** Converts valid calls on lifetimes and leases to actions. Pure. */
public final class TimedCalls {
  private TimedCalls() {}

  /** Whether the call's command carries the time. */
  public static boolean isTimed(Operation operation) {
    return operation.hasPutWith()
        || operation.hasTouch()
        || operation.hasLease()
        || operation.getIncrement().hasTtlMs();
  }

  public static TimedAction action(Operation operation) {
    return switch (operation.getRequestCase()) {
      case PUT_WITH -> put(operation.getPutWith());
      case TOUCH -> touch(operation.getTouch());
      case INCREMENT -> increment(operation.getIncrement());
      case LEASE -> lease(operation.getLease());
      default -> throw new AssertionError("no action: " + operation.getRequestCase());
    };
  }

  private static TimedAction put(PutWithRequest put) {
    OptionalLong version =
        put.hasIfVersion() ? OptionalLong.of(put.getIfVersion()) : OptionalLong.empty();
    return new TimedAction(Kind.PUT, term(put.getExpiry()), version, put.getValue(), 0);
  }

  private static TimedAction touch(TouchRequest touch) {
    OptionalLong version =
        touch.hasIfVersion() ? OptionalLong.of(touch.getIfVersion()) : OptionalLong.empty();
    return new TimedAction(Kind.TOUCH, term(touch.getExpiry()), version, ByteString.EMPTY, 0);
  }

  private static TimedAction increment(IncrementRequest increment) {
    return new TimedAction(
        Kind.INCREMENT,
        Term.ofTtl(increment.getTtlMs()),
        OptionalLong.empty(),
        ByteString.EMPTY,
        increment.getDelta());
  }

  private static TimedAction lease(LeaseRequest lease) {
    return switch (lease.getActionCase()) {
      case KEEP_ALIVE ->
          TimedAction.of(Kind.KEEP_ALIVE, Term.ofLease(lease.getKeepAlive(), lease.getKey()));
      case REVOKE -> TimedAction.of(Kind.REVOKE, Term.ofLease(lease.getRevoke(), lease.getKey()));
      case GRANT_TTL_MS -> TimedAction.of(Kind.GRANT, Term.ofTtl(lease.getGrantTtlMs()));
      case ACTION_NOT_SET -> throw new AssertionError("an unknown action was admitted");
    };
  }

  static Term term(Expiry expiry) {
    return new Term(
        expiry.getTtlMs(), expiry.getAtMs(), expiry.getLease().getId(), expiry.getLease().getKey());
  }
}
