package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * Merges several namespaces by key, up to the end of a range. Their keys are disjoint. Not
 * thread-safe.
 */
final class NamespacesWalk {
  private final KeyRange range;
  private final PriorityQueue<Part> parts =
      new PriorityQueue<>((one, other) -> KeyOrder.compare(one.walk.key(), other.walk.key()));

  private record Part(Namespace namespace, LayerWalk walk) {}

  NamespacesWalk(KeyRange range) {
    this.range = range;
  }

  /** Adds a walk that begins where the range does. */
  void add(Namespace namespace, LayerWalk walk) throws StoreDamage {
    step(new Part(namespace, walk));
  }

  boolean atEnd() {
    return parts.isEmpty();
  }

  Namespace namespace() {
    return parts.element().namespace;
  }

  ByteString key() {
    return parts.element().walk.key();
  }

  /** The row of the key; empty if the key is marked as removed. */
  Optional<StoredRow> row() {
    return parts.element().walk.row();
  }

  void advance() throws StoreDamage {
    step(parts.remove());
  }

  private void step(Part part) throws StoreDamage {
    part.walk.advance();
    if (!part.walk.atEnd() && range.isBelowEnd(part.walk.key())) {
      parts.add(part);
    }
  }
}
