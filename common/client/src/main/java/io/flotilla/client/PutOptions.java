package io.flotilla.client;

import io.flotilla.client.request.ExpiryRequests;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.LeaseId;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;

/**
 * The lifetime of a key, and a condition on its version. Immutable. Invalid options fail the call
 * that uses them.
 */
public final class PutOptions {
  private final Expiry expiry;
  private final OptionalLong version;

  private PutOptions(Expiry expiry, OptionalLong version) {
    this.expiry = expiry;
    this.version = version;
  }

  /** The key ends after {@code ttl}: 1 ms to 10 years. */
  public static PutOptions ttl(Duration ttl) {
    return of(Expiry.newBuilder().setTtlMs(ExpiryRequests.millis(ttl)));
  }

  /** The key ends at {@code time} by the servers' clocks. A past time removes the key. */
  public static PutOptions expiresAt(Instant time) {
    return of(
        Expiry.newBuilder().setAtMs(ExpiryRequests.millis(Duration.between(Instant.EPOCH, time))));
  }

  /** The key ends with {@code lease}. If that is gone, the call fails with LEASE_EXPIRED. */
  public static PutOptions lease(Lease lease) {
    return of(
        Expiry.newBuilder().setLease(LeaseId.newBuilder().setKey(lease.key()).setId(lease.id())));
  }

  /** The key does not expire. */
  public static PutOptions forever() {
    return of(Expiry.newBuilder().setNever(true));
  }

  /**
   * The key keeps the deadline or lease that it has when the put takes effect. A key that is absent
   * then is created without one, so put it in a transaction that reads it, or with a condition.
   */
  public static PutOptions keepLifetime() {
    return of(Expiry.newBuilder().setKeep(true));
  }

  /** The same, but only if the key is absent. */
  public PutOptions ifAbsent() {
    return ifVersion(0);
  }

  /** The same, but only if the key has this version; 0 means absent. */
  public PutOptions ifVersion(long expected) {
    return new PutOptions(expiry, OptionalLong.of(expected));
  }

  /** The lifetime alone. */
  @Internal
  public PutOptions withoutCondition() {
    return new PutOptions(expiry, OptionalLong.empty());
  }

  /** Whether a key with the version {@code current} meets the condition. */
  @Internal
  public boolean admits(long current) {
    return version.orElse(current) == current;
  }

  Expiry expiry() {
    return expiry;
  }

  OptionalLong version() {
    return version;
  }

  private static PutOptions of(Expiry.Builder expiry) {
    return new PutOptions(expiry.build(), OptionalLong.empty());
  }
}
