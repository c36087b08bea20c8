package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.VersionedValue;

/**
 * A key with its value and version. Each is decoded when you ask for it, so one row that is
 * UNREADABLE does not end a scan.
 */
public final class Row<K, V> {
  private final KeyspaceLayout<K, V> layout;
  private final ByteString key;
  private final VersionedValue value;

  Row(KeyspaceLayout<K, V> layout, ByteString key, VersionedValue value) {
    this.layout = layout;
    this.key = key;
    this.value = value;
  }

  /** The key, without the prefix of the store. */
  public K key() {
    return layout.keyOf(key);
  }

  /** Whether the key holds a collection of the Redis port, which has no {@link #value}. */
  public boolean isCollection() {
    return value.isCollection();
  }

  /** The value. */
  public V value() {
    return layout.valueOf(key, value.valueOf(key));
  }

  /** The version that a conditional write compares. */
  public long version() {
    return value.version();
  }

  @Override
  public String toString() {
    return key.toStringUtf8() + " at version " + version();
  }
}
