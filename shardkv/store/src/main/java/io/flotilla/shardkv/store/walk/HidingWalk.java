package io.flotilla.shardkv.store.walk;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;
import java.util.function.Predicate;

/** Walks a layer, skipping keys that a newer layer overrides. Not thread-safe. */
public final class HidingWalk implements LayerWalk {
  private final LayerWalk older;
  private final Predicate<ByteString> isHidden;
  private final Runnable afterStep;

  /** {@code afterStep} runs at the end of each {@link #advance}. */
  public HidingWalk(LayerWalk older, Predicate<ByteString> isHidden, Runnable afterStep) {
    this.afterStep = afterStep;
    this.older = older;
    this.isHidden = isHidden;
  }

  @Override
  public boolean atEnd() {
    return older.atEnd();
  }

  @Override
  public ByteString key() {
    return older.key();
  }

  @Override
  public Optional<StoredRow> row() {
    return older.row();
  }

  @Override
  public void advance() throws StoreDamage {
    do {
      older.advance();
    } while (!older.atEnd() && isHidden.test(older.key()));
    afterStep.run();
  }
}
