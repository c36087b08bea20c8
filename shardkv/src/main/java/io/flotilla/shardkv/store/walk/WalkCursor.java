package io.flotilla.shardkv.store.walk;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.check.Check;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;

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

  /** Returns a copy, because the walk's memory may be reused. */
  @Override
  public ByteString key() {
    Check.that(row.isPresent(), "the cursor is not on a row");
    return UnsafeByteOperations.unsafeWrap(walk.key().toByteArray());
  }

  @Override
  public Row row() {
    return row.orElseThrow();
  }
}
