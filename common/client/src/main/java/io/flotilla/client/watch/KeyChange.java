package io.flotilla.client.watch;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Internal;
import io.flotilla.client.VersionedValue;
import io.flotilla.v1.KeyEvent;
import java.util.Optional;

/**
 * One change of a key.
 *
 * @param key the key
 * @param value its whole new value; empty if it was deleted
 * @param version its new version; a deletion has one too
 * @param isExpired whether it was deleted because its time to live or lease ended
 * @param token resumes the watch after this change
 * @param isCollection whether the key now holds a collection of the Redis port
 * @param previous what the key held before; see {@link WatchSpec#withPrevious}
 */
public record KeyChange(
    ByteString key,
    Optional<ByteString> value,
    long version,
    boolean isExpired,
    WatchToken token,
    boolean isCollection,
    Previous<ByteString> previous) {

  /** The change that a message describes. */
  @Internal
  public static KeyChange of(KeyEvent event, WatchToken token) {
    return new KeyChange(
        event.getKey(),
        event.getDeleted() ? Optional.empty() : Optional.of(event.getValue()),
        event.getVersion(),
        event.getExpired(),
        token,
        event.getCollection(),
        Previous.in(event));
  }

  /**
   * The whole new value; empty if the key was deleted.
   *
   * @throws FlotillaException INVALID_ARGUMENT for a collection
   */
  @Override
  public Optional<ByteString> value() {
    if (isCollection && value.isPresent()) {
      throw VersionedValue.noValue(key);
    }
    return value;
  }

  /** The value, or the internal encoding of a collection. */
  @Internal
  public Optional<ByteString> storedBytes() {
    return value;
  }
}
