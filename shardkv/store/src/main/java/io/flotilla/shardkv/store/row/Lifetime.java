package io.flotilla.shardkv.store.row;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * When a row ends: never, at a time, or with a lease. It also has the row's type, because both are
 * stored in one header, and travel together.
 *
 * @param expiresAt the shard's time at which the row is due, in milliseconds since 1970; 0 for none
 * @param lease the lease that the row ends with; 0 for none
 * @param provisionalTtl the TTL in milliseconds if it began while the clocks disagreed, so that the
 *     deadline may be too late; otherwise 0
 * @param writtenVersion if the server has set this deadline by itself, the version of the write
 *     that the row stems from; otherwise 0
 * @param isCollection whether the row is the head or a page of a collection; from feature level 6
 */
public record Lifetime(
    long expiresAt, long lease, long provisionalTtl, long writtenVersion, boolean isCollection) {
  /** The lifetime of a plain row, which is stored without a header. */
  public static final Lifetime FOREVER = new Lifetime(0, 0);

  /** The length of a {@link #header} without a written version. */
  public static final int HEADER_BYTES = 1 + 2 * Long.BYTES;

  /** The header starts with the value's type, so that other types can be added. */
  private static final byte STRING = 1;

  /** A string with a provisional deadline. Its TTL takes the place of the lease. */
  private static final byte PROVISIONAL_STRING = 2;

  /** Added to the type if the written version follows. */
  private static final byte REWRITTEN = 4;

  /** Added to the type of a head or page. */
  private static final byte COLLECTION = 8;

  /** The lifetime of a string. */
  public Lifetime(long expiresAt, long lease, long provisionalTtl, long writtenVersion) {
    this(expiresAt, lease, provisionalTtl, writtenVersion, false);
  }

  /** A lifetime that a write has asked for. */
  public Lifetime(long expiresAt, long lease, long provisionalTtl) {
    this(expiresAt, lease, provisionalTtl, 0);
  }

  /** Such a lifetime that is not provisional. */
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

  /** Whether the row's version comes from the server, which has changed only the lifetime. */
  public boolean isRewritten() {
    return writtenVersion != 0;
  }

  /** The same end, with another {@link #writtenVersion}. */
  public Lifetime writtenAt(long version) {
    return version == writtenVersion
        ? this
        : new Lifetime(expiresAt, lease, provisionalTtl, version, isCollection);
  }

  /** The same end, for a row of a collection or for a string. */
  public Lifetime ofCollection(boolean is) {
    return is == isCollection
        ? this
        : new Lifetime(expiresAt, lease, provisionalTtl, writtenVersion, is);
  }

  /** Whether the row is stored with a {@link #header}. */
  public boolean hasHeader() {
    return isLimited() || isCollection;
  }

  /** The length of {@link #header}. */
  public int headerBytes() {
    return HEADER_BYTES + (isRewritten() ? Long.BYTES : 0);
  }

  /** When the TTL of a provisional deadline starts. */
  public long provisionalStart() {
    return Math.max(0, expiresAt - provisionalTtl);
  }

  /** The bytes that precede the stored value of a row that is not plain. */
  public ByteString header() {
    int type =
        (isProvisional() ? PROVISIONAL_STRING : STRING)
            | (isRewritten() ? REWRITTEN : 0)
            | (isCollection ? COLLECTION : 0);
    ByteBuffer out = ByteBuffer.allocate(headerBytes());
    out.put((byte) type).putLong(expiresAt).putLong(isProvisional() ? provisionalTtl : lease);
    if (isRewritten()) {
      out.putLong(writtenVersion);
    }
    return ByteString.copyFrom(out.flip());
  }

  /** Reads a {@link #header} whose checksum was verified. */
  public static Lifetime read(ByteBuffer in) {
    byte stored = in.get();
    int type = stored & ~(REWRITTEN | COLLECTION);
    Check.that(type == STRING || type == PROVISIONAL_STRING, "a row has type %d", stored);
    long expiresAt = in.getLong();
    long leaseOrTtl = in.getLong();
    long writtenVersion = (stored & REWRITTEN) == 0 ? 0 : in.getLong();
    boolean isCollection = (stored & COLLECTION) != 0;
    return type == STRING
        ? new Lifetime(expiresAt, leaseOrTtl, 0, writtenVersion, isCollection)
        : new Lifetime(expiresAt, 0, leaseOrTtl, writtenVersion, isCollection);
  }
}
