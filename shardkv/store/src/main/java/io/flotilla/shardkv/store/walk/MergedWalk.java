package io.flotilla.shardkv.store.walk;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;

/** Merges the walks of several layers. The newest layer with a key wins. Not thread-safe. */
public final class MergedWalk implements LayerWalk {
  private final List<LayerWalk> newestFirst;
  private final Direction direction;
  private boolean isStarted;
  private int shadowed;
  private Optional<LayerWalk> current = Optional.empty();

  public MergedWalk(List<LayerWalk> newestFirst) {
    this(newestFirst, Direction.FORWARD);
  }

  public MergedWalk(List<LayerWalk> newestFirst, Direction direction) {
    this.direction = direction;
    this.newestFirst = newestFirst;
  }

  @Override
  public boolean atEnd() {
    return current.isEmpty();
  }

  @Override
  public ByteString key() {
    return current.orElseThrow().key();
  }

  @Override
  public Optional<StoredRow> row() {
    return current.orElseThrow().row();
  }

  @Override
  public int shadowed() {
    return shadowed;
  }

  @Override
  public void advance() throws StoreDamage {
    if (current.isPresent() || !isStarted) {
      Optional<ByteString> over = current.map(LayerWalk::key);
      for (LayerWalk layer : newestFirst) {
        if (!isStarted || (!layer.atEnd() && layer.key().equals(over.orElseThrow()))) {
          layer.advance();
        }
      }
      isStarted = true;
      current = first();
    }
  }

  /** The newest of the walks positioned at the next key. */
  private Optional<LayerWalk> first() {
    Optional<LayerWalk> first = Optional.empty();
    for (LayerWalk layer : newestFirst) {
      if (!layer.atEnd()) {
        int order = first.isEmpty() ? -1 : direction.compare(layer.key(), first.get().key());
        if (order < 0) {
          first = Optional.of(layer);
          shadowed = 0;
        } else if (order == 0) {
          shadowed++;
        }
      }
    }
    return first;
  }
}
