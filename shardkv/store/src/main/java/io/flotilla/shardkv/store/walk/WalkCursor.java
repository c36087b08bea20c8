package io.flotilla.shardkv.store.walk;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.check.Check;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A cursor over the rows of a walk, skipping removed keys. Not thread-safe. */
public final class WalkCursor implements RowCursor {
  private final LayerWalk walk;
  private Optional<Row> row = Optional.empty();

  public WalkCursor(LayerWalk walk) {
    this.walk = walk;
  }

  @Override
  public boolean next() throws StoreDamage {
    do {
      walk.advance();
    } while (!walk.atEnd() && walk.row().isEmpty());
    row = walk.atEnd() ? Optional.empty() : walk.slot().row();
    return row.isPresent();
  }

  /** Reads no large value, and does not walk over the removed keys beyond the range. */
  @Override
  public List<KeyHead> heads(KeyRange range, int max) throws StoreDamage {
    List<KeyHead> heads = new ArrayList<>();
    while (heads.size() < max) {
      KeyHead next = nextHead(range);
      if (next == null) {
        break;
      }
      heads.add(next);
    }
    return heads;
  }

  /** The next of the {@link #heads}; null if there is none, and then the cursor is spent. */
  public @Nullable KeyHead nextHead(KeyRange range) throws StoreDamage {
    for (walk.advance(); !walk.atEnd() && range.isBelowEnd(walk.key()); walk.advance()) {
      Optional<RowHead> head = walk.row().flatMap(StoredRow::head);
      if (head.isPresent() && !range.omits(walk.key())) {
        return new KeyHead(copyOfKey(), head.get());
      }
    }
    return null;
  }

  /** Returns a copy, because the walk's memory may be reused. */
  @Override
  public ByteString key() {
    Check.that(row.isPresent(), "the cursor is not on a row");
    return copyOfKey();
  }

  private ByteString copyOfKey() {
    return UnsafeByteOperations.unsafeWrap(walk.key().toByteArray());
  }

  @Override
  public Row row() {
    return row.orElseThrow();
  }
}
