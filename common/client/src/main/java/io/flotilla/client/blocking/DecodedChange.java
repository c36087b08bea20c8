package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.watch.Previous;
import java.util.Optional;

/**
 * One change of a key, with the prefix and codecs of a store. Its key and value are decoded when
 * you ask for them, so one that is UNREADABLE hides no other change.
 */
public sealed class DecodedChange<K, V> permits Change {
  private final KeyspaceLayout<K, V> layout;
  private final ByteString key;
  private final Optional<VersionedValue> value;
  private final long version;
  private final boolean isExpired;
  private final Previous<ByteString> previous;

  DecodedChange(
      KeyspaceLayout<K, V> layout,
      ByteString key,
      Optional<ByteString> value,
      long version,
      boolean isExpired,
      boolean isCollection,
      Previous<ByteString> previous) {
    this.layout = layout;
    this.key = key;
    this.value = value.map(bytes -> new VersionedValue(bytes, version, isCollection));
    this.version = version;
    this.isExpired = isExpired;
    this.previous = previous;
  }

  /** The key, without the prefix of the store. */
  public K key() {
    return layout.keyOf(key);
  }

  /** The whole new value; empty if the key was deleted. */
  public Optional<V> value() {
    return value.map(found -> layout.valueOf(key, found.valueOf(key)));
  }

  /** What the key held before, if the spec has asked for it with {@code withPrevious()}. */
  public Previous<V> previous() {
    return previous.map(bytes -> layout.valueOf(key, bytes));
  }

  /** Whether the key now holds a collection of the Redis port, which has no {@link #value}. */
  public boolean isCollection() {
    return value.filter(VersionedValue::isCollection).isPresent();
  }

  /** The new version. A deletion has one too. */
  public long version() {
    return version;
  }

  /** Whether the key was deleted because its time to live or lease ended. */
  public boolean isExpired() {
    return isExpired;
  }

  @Override
  public String toString() {
    return key.toStringUtf8() + " at version " + version();
  }
}
