package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Lifetime;
import java.util.OptionalLong;

/**
 * A client's request that needs the time. Immutable.
 *
 * @param kind what to do
 * @param term the requested lifetime; for a keep-alive or revoke, the lease
 * @param ifVersion the version that the key must have, where 0 means absent
 * @param value the value of a put
 * @param delta the amount of an increment
 */
public record TimedAction(
    Kind kind, Term term, OptionalLong ifVersion, ByteString value, long delta) {
  /** The codes are part of the log format and never change. */
  public enum Kind {
    /** Sets value and lifetime. */
    PUT(1),
    /** Sets the lifetime of an existing key. */
    TOUCH(2),
    /** Adds to a number. Only a new key gets the lifetime. */
    INCREMENT(3),
    /** Creates a lease. */
    GRANT(4),
    /** Starts the TTL of a lease again. */
    KEEP_ALIVE(5),
    /** Removes a lease and its keys. */
    REVOKE(6);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }
  }

  /**
   * A requested lifetime. At most one of the numbers is above 0; none means forever.
   *
   * @param leaseKey the key that the lease was granted for
   */
  public record Term(long ttlMillis, long expiresAt, long lease, ByteString leaseKey) {
    /** Ends after some time. */
    public static Term ofTtl(long millis) {
      return new Term(millis, 0, 0, ByteString.EMPTY);
    }

    /** Ends at a time; never if that is 0. */
    public static Term until(long expiresAt) {
      return new Term(0, expiresAt, 0, ByteString.EMPTY);
    }

    /** Ends with a lease. */
    public static Term ofLease(long id, ByteString key) {
      return new Term(0, 0, id, key);
    }

    Lifetime startingAt(long start) {
      return new Lifetime(ttlMillis > 0 ? start + ttlMillis : expiresAt, lease);
    }
  }

  /** An action without condition, value or amount. */
  public static TimedAction of(Kind kind, Term term) {
    return new TimedAction(kind, term, OptionalLong.empty(), ByteString.EMPTY, 0);
  }

  /** A put without a condition. */
  public static TimedAction put(Term term, ByteString value) {
    return new TimedAction(Kind.PUT, term, OptionalLong.empty(), value, 0);
  }

  /** False for an action on a lease, whose key is only its name. */
  public boolean writesKey() {
    return switch (kind) {
      case PUT, TOUCH, INCREMENT -> true;
      case GRANT, KEEP_ALIVE, REVOKE -> false;
    };
  }
}
