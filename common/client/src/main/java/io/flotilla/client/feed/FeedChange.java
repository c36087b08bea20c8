package io.flotilla.client.feed;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Internal;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.watch.Previous;
import io.flotilla.v1.KeyEvent;
import java.time.Instant;
import java.util.Optional;

/**
 * One change of a key in a {@link Feed}.
 *
 * @param key the key
 * @param value its whole new value; empty if it was deleted
 * @param version its new version; a deletion has one too
 * @param deadline when the key or its lease was due at the time of the change; empty for never
 * @param isExpired whether it was deleted because its time to live or lease ended
 * @param isRewrite whether nobody wrote the key, and the server has changed only its deadline
 * @param isCreation whether the key was absent before
 * @param isCollection whether the key now holds a collection of the Redis port
 * @param previous what the key held before; see {@link FeedSpec#withPrevious}
 */
public record FeedChange(
    ByteString key,
    Optional<ByteString> value,
    long version,
    Optional<Instant> deadline,
    boolean isExpired,
    boolean isRewrite,
    boolean isCreation,
    boolean isCollection,
    Previous<ByteString> previous) {

  /** The change that a message describes. */
  public static FeedChange of(KeyEvent event) {
    long millis = event.getExpiresAtMs();
    return new FeedChange(
        event.getKey(),
        event.getDeleted() ? Optional.empty() : Optional.of(event.getValue()),
        event.getVersion(),
        millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis)),
        event.getExpired(),
        event.getRewritten(),
        event.getCreated(),
        event.getCollection(),
        Previous.in(event));
  }

  /** This change as a message, for storing or sending it. */
  public KeyEvent toMessage() {
    KeyEvent.Builder event =
        KeyEvent.newBuilder()
            .setKey(key)
            .setValue(value.orElse(ByteString.EMPTY))
            .setVersion(version)
            .setDeleted(value.isEmpty())
            .setExpired(isExpired)
            .setRewritten(isRewrite)
            .setCreated(isCreation)
            .setCollection(isCollection)
            .setExpiresAtMs(deadline.map(Instant::toEpochMilli).orElse(0L));
    if (previous.isKept()) {
      event
          .setPreviousState(
              previous.value().isPresent()
                  ? KeyEvent.PreviousState.KEPT
                  : KeyEvent.PreviousState.NONE)
          .setPreviousValue(previous.value().orElse(ByteString.EMPTY));
    }
    return event.build();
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
