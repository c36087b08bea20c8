package io.flotilla.client.request;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ExpiryLimits;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.text.Printable;
import io.flotilla.base.text.TupleTagText;
import io.flotilla.client.Lease;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.IncrementRequest;
import io.flotilla.v1.LeaseRequest;
import io.flotilla.v1.Operation;
import io.flotilla.v1.PutWithRequest;
import io.flotilla.v1.TouchRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Builds and checks the requests for lifetimes and leases. Servers use the same checks. Pure. */
public final class ExpiryRequests {
  private ExpiryRequests() {}

  /** The lifetime that a read has found. A lease has only its id. */
  public static Expiry lifetimeOf(long lease, long expiresAtMs) {
    Expiry.Builder lifetime = Expiry.newBuilder();
    if (lease != 0) {
      lifetime.getLeaseBuilder().setId(lease);
    } else if (expiresAtMs != 0) {
      lifetime.setAtMs(expiresAtMs);
    }
    return lifetime.build();
  }

  public static Operation.Builder put(
      ByteString key, ByteString value, Expiry expiry, OptionalLong version) {
    Requests.checkPair(key, value);
    PutWithRequest.Builder put =
        PutWithRequest.newBuilder().setKey(key).setValue(value).setExpiry(expiry);
    version.ifPresent(put::setIfVersion);
    return checked(key, Operation.newBuilder().setPutWith(put));
  }

  public static Operation.Builder touch(ByteString key, Expiry expiry, OptionalLong version) {
    TouchRequest.Builder touch = TouchRequest.newBuilder().setKey(key).setExpiry(expiry);
    version.ifPresent(touch::setIfVersion);
    return checked(key, Operation.newBuilder().setTouch(touch));
  }

  public static Operation.Builder increment(ByteString key, long delta, Duration ttl) {
    return checked(
        key,
        Operation.newBuilder()
            .setIncrement(
                IncrementRequest.newBuilder().setKey(key).setDelta(delta).setTtlMs(millis(ttl))));
  }

  public static Operation.Builder grant(ByteString key, Duration ttl) {
    return lease(key, LeaseRequest.newBuilder().setGrantTtlMs(millis(ttl)));
  }

  public static Operation.Builder keepAlive(Lease lease) {
    return lease(lease.key(), LeaseRequest.newBuilder().setKeepAlive(lease.id()));
  }

  public static Operation.Builder revoke(Lease lease) {
    return lease(lease.key(), LeaseRequest.newBuilder().setRevoke(lease.id()));
  }

  /** Saturates, where {@link Duration#toMillis} would throw. */
  public static long millis(Duration duration) {
    return TimeUnit.MILLISECONDS.convert(duration);
  }

  /** Why the lifetime, lease or condition of an operation is invalid; empty if it is valid. */
  public static Optional<String> problemOf(Operation operation) {
    return switch (operation.getRequestCase()) {
      case PUT_WITH ->
          writeProblem(
              operation.getPutWith().getKey(),
              operation.getPutWith().getExpiry(),
              operation.getPutWith().getIfVersion());
      case TOUCH ->
          operation.getTouch().getExpiry().hasKeep()
              ? Optional.of("a touch needs another lifetime; only a put can keep the old one")
              : writeProblem(
                  operation.getTouch().getKey(),
                  operation.getTouch().getExpiry(),
                  operation.getTouch().getIfVersion());
      case LEASE -> leaseProblem(operation.getLease());
      case INCREMENT ->
          operation.getIncrement().hasTtlMs()
              ? ExpiryLimits.problemOfTtl(operation.getIncrement().getTtlMs())
              : Optional.empty();
      default -> Optional.empty();
    };
  }

  public static Optional<String> writeProblem(ByteString key, Expiry expiry, long version) {
    if (version < 0) {
      return Optional.of("a version is 0 to " + Long.MAX_VALUE);
    }
    return switch (expiry.getWhenCase()) {
      case TTL_MS -> ExpiryLimits.problemOfTtl(expiry.getTtlMs());
      case AT_MS -> ExpiryLimits.problemOfTime(expiry.getAtMs());
      case LEASE ->
          isBeside(key, expiry.getLease().getKey())
              ? idProblem(expiry.getLease().getId())
              : Optional.of(otherTags(key, expiry.getLease().getKey()));
      case NEVER, KEEP, WHEN_NOT_SET ->
          expiry.getNever() || expiry.getKeep()
              ? Optional.empty()
              : Optional.of("'expiry' needs ttl_ms, at_ms, lease, 'never: true' or 'keep: true'");
    };
  }

  private static String otherTags(ByteString key, ByteString leaseKey) {
    Optional<ByteString> own = tagOf(key);
    Optional<ByteString> ofLease = tagOf(leaseKey);
    boolean isOneOfTuple =
        own.flatMap(TupleTagText::of).isPresent() != ofLease.flatMap(TupleTagText::of).isPresent();
    return "the key and the key of its lease need the same {tag}, but the key has "
        + textOf(own)
        + " and the lease has "
        + textOf(ofLease)
        + (isOneOfTuple ? "; Tuple.tag encodes its value, and Tuple.plainTag(\"a\") is {a}" : "");
  }

  private static Optional<ByteString> tagOf(ByteString key) {
    return KeySlot.tag(key.substring(0, Math.min(key.size(), KeyLimits.KEY_BYTES_MAX)));
  }

  private static String textOf(Optional<ByteString> found) {
    return found
        .map(tag -> Printable.of(tag.toStringUtf8()) + TupleTagText.after(tag))
        .orElse("none");
  }

  /** Compares slots, so that a program works with any number of shards. */
  private static boolean isBeside(ByteString key, ByteString leaseKey) {
    return leaseKey.size() <= KeyLimits.KEY_BYTES_MAX
        && KeySlot.slot(key) == KeySlot.slot(leaseKey);
  }

  private static Optional<String> leaseProblem(LeaseRequest request) {
    return switch (request.getActionCase()) {
      case GRANT_TTL_MS -> ExpiryLimits.problemOfTtl(request.getGrantTtlMs());
      case KEEP_ALIVE -> idProblem(request.getKeepAlive());
      case REVOKE -> idProblem(request.getRevoke());
      case ACTION_NOT_SET -> Optional.of("Lease needs grant_ttl_ms, keep_alive or revoke");
    };
  }

  private static Optional<String> idProblem(long id) {
    return id > 0 ? Optional.empty() : Optional.of("the id of a lease is above 0, not " + id);
  }

  private static Operation.Builder lease(ByteString key, LeaseRequest.Builder request) {
    return checked(key, Operation.newBuilder().setLease(request.setKey(key)));
  }

  private static Operation.Builder checked(ByteString key, Operation.Builder operation) {
    Requests.checkKey(key);
    Optional<String> problem = problemOf(operation.build());
    if (problem.isPresent()) {
      throw Requests.invalid(problem.get());
    }
    return operation;
  }
}
