package io.flotilla.client.blocking;

import io.flotilla.client.feed.FeedChange;
import java.time.Instant;
import java.util.Optional;

/**
 * A {@link FeedChange} with the prefix and codecs of a store. Its key and value are decoded when
 * you ask for them, so one that is UNREADABLE hides no other change.
 */
public final class DecodedChange<K, V> {
  private final Layout<K, V> layout;
  private final FeedChange change;

  DecodedChange(Layout<K, V> layout, FeedChange change) {
    this.layout = layout;
    this.change = change;
  }

  /** The key, without the prefix of the store. */
  public K key() {
    return layout.keyOf(change.key());
  }

  /** The whole new value; empty if the key was deleted. */
  public Optional<V> value() {
    return change.value().map(value -> layout.valueOf(change.key(), value));
  }

  /** The new version. A deletion has one too. */
  public long version() {
    return change.version();
  }

  /** When the key or its lease was due at the time of the change; empty for never. */
  public Optional<Instant> deadline() {
    return change.deadline();
  }

  /** Whether the key was deleted because its time to live or lease ended. */
  public boolean isExpired() {
    return change.isExpired();
  }

  @Override
  public String toString() {
    return change.key().toStringUtf8() + " at version " + version();
  }
}
