package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.check.Check;
import java.util.Optional;

/** A cursor over the rows of a walk, skipping removed keys. Not thread-safe. */
final class WalkCursor implements RowCursor {
  private final LayerWalk walk;
  private Optional<Row> row = Optional.empty();

  WalkCursor(LayerWalk walk) {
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
