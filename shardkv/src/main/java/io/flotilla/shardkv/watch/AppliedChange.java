package io.flotilla.shardkv.watch;

import com.google.protobuf.ByteString;
import java.util.Optional;

/**
 * A change of a key, as the history records it.
 *
 * @param previous the key's version before the change; 0 if it was absent
 * @param previousValue its value before the change; empty if it was absent, or that is not kept
 * @param value the new value; empty if the key was removed
 * @param deadline when the key or its lease is due; 0 for never
 * @param isRewrite whether the server has changed only the key's deadline
 * @param isCollection whether the new value is a head or a page
 * @param isJoined whether the shard's previous change is of the same log entry
 * @param eraBefore the era of the shard's previous version
 */
record AppliedChange(
    ByteString key,
    long previous,
    Optional<ByteString> previousValue,
    Optional<ByteString> value,
    long deadline,
    boolean isExpired,
    boolean isRewrite,
    boolean isCollection,
    boolean isJoined,
    int eraBefore,
    int era) {
  /** Below feature level 5, a change is stored as release 0.4.0 reads it. */
  boolean hasEras() {
    return era != 0 || eraBefore != 0;
  }
}
