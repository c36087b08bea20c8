package io.flotilla.client.blocking;

import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.WatchToken;
import java.util.Optional;

/**
 * One change of a key. Its key and value are decoded when you ask for them, so one that is
 * UNREADABLE hides no other change.
 */
public final class Change<K, V> {
  private final Layout<K, V> layout;
  private final KeyChange change;

  Change(Layout<K, V> layout, KeyChange change) {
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

  /** Whether the key was deleted because its time to live or lease ended. */
  public boolean isExpired() {
    return change.isExpired();
  }

  /** Resumes a watch after this change. */
  public WatchToken token() {
    return change.token();
  }

  @Override
  public String toString() {
    return change.key().toStringUtf8() + " at version " + version();
  }
}
