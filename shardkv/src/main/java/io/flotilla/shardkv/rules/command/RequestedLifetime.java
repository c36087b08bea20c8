package io.flotilla.shardkv.rules.command;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Lifetime;

/**
 * A requested lifetime. At most one of the numbers is above 0; none means forever. Only a
 * provisional deadline has both its time and its TTL.
 *
 * @param leaseKey the key that the lease was granted for
 */
public record RequestedLifetime(long ttlMillis, long expiresAt, long lease, ByteString leaseKey) {
  /** Ends after some time. */
  public static RequestedLifetime ofTtl(long millis) {
    return new RequestedLifetime(millis, 0, 0, ByteString.EMPTY);
  }

  /** Ends at a time; never if that is 0. */
  public static RequestedLifetime until(long expiresAt) {
    return new RequestedLifetime(0, expiresAt, 0, ByteString.EMPTY);
  }

  /** Ends with a lease. */
  public static RequestedLifetime ofLease(long id, ByteString key) {
    return new RequestedLifetime(0, 0, id, key);
  }

  /** Gives a lifetime again that has already started. */
  public static RequestedLifetime of(Lifetime lifetime) {
    return new RequestedLifetime(
        lifetime.provisionalTtl(), lifetime.expiresAt(), lifetime.lease(), ByteString.EMPTY);
  }

  /**
   * The lifetime of a key that is written at {@code start}.
   *
   * @param isDisputed whether {@code start} may come from a clock that is ahead
   */
  public Lifetime startingAt(long start, boolean isDisputed) {
    return ttlMillis > 0 && expiresAt == 0
        ? new Lifetime(start + ttlMillis, lease, isDisputed ? ttlMillis : 0)
        : new Lifetime(expiresAt, lease, ttlMillis);
  }
}
