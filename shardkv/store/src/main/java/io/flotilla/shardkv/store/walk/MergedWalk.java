package io.flotilla.shardkv.store.walk;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Merges the walks of several layers. The newest layer with a key wins. Not thread-safe. */
public final class MergedWalk implements LayerWalk {
  private final LayerWalk[] newestFirst;
  private final Direction direction;

  /** The first {@link #count} are at the current key, newest first. At the start, all count. */
  private final LayerWalk[] atKey;

  private int count;

  public MergedWalk(List<LayerWalk> newestFirst) {
    this(newestFirst, Direction.FORWARD);
  }

  public MergedWalk(List<LayerWalk> newestFirst, Direction direction) {
    this.direction = direction;
    this.newestFirst = newestFirst.toArray(new LayerWalk[0]);
    this.atKey = this.newestFirst.clone();
    this.count = atKey.length;
  }

  @Override
  public boolean atEnd() {
    return count == 0;
  }

  @Override
  public ByteString key() {
    return winner().key();
  }

  @Override
  public Optional<StoredRow> row() {
    return winner().row();
  }

  @Override
  public int shadowed() {
    return Math.max(0, count - 1);
  }

  @Override
  public void advance() throws StoreDamage {
    for (int i = 0; i < count; i++) {
      atKey[i].advance();
    }
    count = 0;
    for (LayerWalk layer : newestFirst) {
      if (!layer.atEnd()) {
        int order = count == 0 ? -1 : direction.compare(layer.key(), key());
        if (order < 0) {
          count = 0;
        }
        if (order <= 0) {
          atKey[count++] = layer;
        }
      }
    }
  }

  /** The walk that has the current entry. */
  private LayerWalk winner() {
    return atKey[Objects.checkIndex(0, count)];
  }
}
