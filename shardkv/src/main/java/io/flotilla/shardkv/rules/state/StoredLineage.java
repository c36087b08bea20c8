package io.flotilla.shardkv.rules.state;

import com.google.protobuf.ByteString;

/**
 * How a shard's cluster is related to others. Immutable.
 *
 * @param message the {@code Lineage} of the wire, which no rule reads
 * @param hasSuccessor whether the message names a cluster that takes over
 */
public record StoredLineage(ByteString message, boolean hasSuccessor) {
  static final StoredLineage NONE = new StoredLineage(ByteString.EMPTY, false);
}
