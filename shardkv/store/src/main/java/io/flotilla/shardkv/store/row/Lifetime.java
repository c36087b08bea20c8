package io.flotilla.shardkv.store.row;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * When a row ends: never, at a time, or with a lease.
 *
 * @param expiresAt the shard's time at which the row is due, in milliseconds since 1970; 0 for none
 * @param lease the lease that the row ends with; 0 for none
 * @param provisionalTtl the TTL in milliseconds if it began while the clocks disagreed, so that the
 *     deadline may be too late; otherwise 0
 */
public record Lifetime(long expiresAt, long lease, long provisionalTtl) {
  /** The lifetime of a plain row, which is stored without a header. */
  public static final Lifetime FOREVER = new Lifetime(0, 0);

  /** The length of {@link #header}. */
  public static final int HEADER_BYTES = 1 + 2 * Long.BYTES;

  /** The header starts with the value's type, so that other types can be added. */
  private static final byte STRING = 1;

  /** A string with a provisional deadline. Its TTL takes the place of the lease. */
  private static final byte PROVISIONAL_STRING = 2;

  /** A lifetime that is not provisional. */
  public Lifetime(long expiresAt, long lease) {
    this(expiresAt, lease, 0);
  }

  /** Ends at a time of the shard. */
  public static Lifetime until(long expiresAt) {
    return new Lifetime(expiresAt, 0);
  }

  /** The lifetime of a row; {@link #FOREVER} if there is no row. */
  public static Lifetime of(Optional<Row> row) {
    return row.isPresent() ? row.get().lifetime() : FOREVER;
  }

  /** Whether the row ends by itself. */
  public boolean isLimited() {
    return expiresAt != 0 || lease != 0;
  }

  /** Whether the deadline is moved up if its TTL turns out to start in the future. */
  public boolean isProvisional() {
    return provisionalTtl != 0;
  }

  /** When the TTL of a provisional deadline starts. */
  public long provisionalStart() {
    return Math.max(0, expiresAt - provisionalTtl);
  }

  /** The bytes that precede the stored value of a row with a limited lifetime. */
  public ByteString header() {
    return ByteString.copyFrom(
        ByteBuffer.allocate(HEADER_BYTES)
            .put(isProvisional() ? PROVISIONAL_STRING : STRING)
            .putLong(expiresAt)
            .putLong(isProvisional() ? provisionalTtl : lease)
            .flip());
  }

  /** Reads a {@link #header} whose checksum was verified. */
  public static Lifetime read(ByteBuffer in) {
    byte type = in.get();
    if (type == PROVISIONAL_STRING) {
      return new Lifetime(in.getLong(), 0, in.getLong());
    }
    Check.that(type == STRING, "a row has type %d", type);
    return new Lifetime(in.getLong(), in.getLong());
  }
}
