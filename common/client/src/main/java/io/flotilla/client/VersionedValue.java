package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.base.text.KeyText;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.GetResponse;
import java.util.Optional;

/**
 * A value and when it last changed.
 *
 * @param value the bytes
 * @param version the shard's modification counter at the key's last change; it only grows, moves
 *     with the shard, and serves as a fencing token
 * @param isCollection whether the key holds a collection of the Redis port, which has no value
 */
public record VersionedValue(ByteString value, long version, boolean isCollection) {
  /** A value that is no collection. */
  public VersionedValue(ByteString value, long version) {
    this(value, version, false);
  }

  /** The row that a get has found. */
  @Internal
  public static Optional<VersionedValue> of(GetResponse response) {
    return response.getFound()
        ? Optional.of(
            new VersionedValue(
                response.getValue(), response.getVersion(), response.getCollection()))
        : Optional.empty();
  }

  /**
   * The bytes.
   *
   * @throws FlotillaException INVALID_ARGUMENT for a collection, which a put of them would destroy
   */
  @Override
  public ByteString value() {
    if (isCollection) {
      throw Requests.invalid(CollectionRows.NO_VALUE);
    }
    return value;
  }

  /** Like {@link #value}, but the failure names the key. */
  @Internal
  public ByteString valueOf(ByteString key) {
    if (isCollection) {
      throw noValue(key);
    }
    return value;
  }

  /** The failure of a caller that asks for the value of the collection {@code key}. */
  @Internal
  public static FlotillaException noValue(ByteString key) {
    return Requests.invalid(CollectionRows.NO_VALUE + ": " + KeyText.quoted(key));
  }

  /** The value, or the internal encoding of a collection. */
  @Internal
  public ByteString storedBytes() {
    return value;
  }
}
