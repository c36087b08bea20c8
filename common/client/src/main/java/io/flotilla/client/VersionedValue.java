package io.flotilla.client;

import com.google.protobuf.ByteString;

/**
 * A value and when it last changed.
 *
 * @param value the bytes
 * @param version the shard's modification counter at the key's last change; it only grows, moves
 *     with the shard, and serves as a fencing token
 * @param isCollection whether the key holds a collection of the Redis port, so that the value is
 *     that port's own encoding
 */
public record VersionedValue(ByteString value, long version, boolean isCollection) {
  /** A value that is no collection. */
  public VersionedValue(ByteString value, long version) {
    this(value, version, false);
  }
}
