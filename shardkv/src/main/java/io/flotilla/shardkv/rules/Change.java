package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import java.util.Optional;

/** A client's change to one key. Immutable. */
public sealed interface Change {
  /** Sets the value. */
  record Put(ByteString value) implements Change {}

  /** Adds to the end of the value; an absent key counts as empty. */
  record Append(ByteString value) implements Change {}

  /** Removes the key. */
  record Delete() implements Change {}

  /** Removes the key if it has the given version. */
  record DeleteIfVersion(long version) implements Change {}

  /** Adds to a decimal number; an absent key counts as 0. */
  record Increment(long delta) implements Change {}

  /** Sets the value if it equals {@code expected}; empty means that the key must be absent. */
  record CompareAndSet(Optional<ByteString> expected, ByteString value) implements Change {}

  /** Sets the value if the key's version is the given one; 0 means the key must be absent. */
  record PutIfVersion(long version, ByteString value) implements Change {}

  /** An action with the time at which the leader proposed it. */
  record Timed(Now now, TimedAction action) implements Change {}
}
