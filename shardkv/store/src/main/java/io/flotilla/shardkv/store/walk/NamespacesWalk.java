package io.flotilla.shardkv.store.walk;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * Merges several namespaces by key, up to the end of a range. Their keys are disjoint. Not
 * thread-safe.
 */
public final class NamespacesWalk {
  private final KeyRange range;
  private final PriorityQueue<Part> parts;
  private final Direction direction;

  private record Part(Namespace namespace, LayerWalk walk) {}

  public NamespacesWalk(KeyRange range, Direction direction) {
    this.direction = direction;
    this.parts =
        new PriorityQueue<>((one, other) -> direction.compare(one.walk.key(), other.walk.key()));
    this.range = range;
  }

  /** Adds a walk that begins where the range does. */
  public void add(Namespace namespace, LayerWalk walk) throws StoreDamage {
    step(new Part(namespace, walk));
  }

  public boolean atEnd() {
    return parts.isEmpty();
  }

  public Namespace namespace() {
    return parts.element().namespace;
  }

  public ByteString key() {
    return parts.element().walk.key();
  }

  /** The row of the key; empty if the key is marked as removed. */
  public Optional<StoredRow> row() {
    return parts.element().walk.row();
  }

  /** See {@link LayerWalk#shadowed}. */
  public int shadowed() {
    return parts.element().walk.shadowed();
  }

  public void advance() throws StoreDamage {
    step(parts.remove());
  }

  private void step(Part part) throws StoreDamage {
    part.walk.advance();
    if (!part.walk.atEnd() && !direction.isPast(range, part.walk.key())) {
      parts.add(part);
    }
  }
}
