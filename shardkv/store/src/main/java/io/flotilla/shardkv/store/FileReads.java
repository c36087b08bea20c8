package io.flotilla.shardkv.store;

import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.function.Consumer;

/**
 * Runs a store's file reads on the read loop, where a slow disk blocks no other work, and delivers
 * the results on the owning loop.
 */
final class FileReads {
  /** The limit on rows waiting to be read. */
  private static final int ROWS_MAX = 65_536;

  private final StoreSeams seams;
  private final Consumer<StoreDamage> onDamage;
  private int rows;
  private boolean isClosed;

  /** A file read. Runs on the read loop. */
  interface Look<T> {
    T look() throws StoreDamage;
  }

  FileReads(StoreSeams seams, Consumer<StoreDamage> onDamage) {
    this.seams = seams;
    this.onDamage = onDamage;
  }

  /** Whether too many rows are waiting to accept another read. */
  boolean isFull() {
    return rows >= ROWS_MAX;
  }

  /**
   * Runs a read that costs about {@code count} rows. Then it calls {@code onFound}, or {@code
   * onLost} if the files are damaged or closed.
   */
  <T> void read(int count, Look<T> look, Consumer<T> onFound, Runnable onLost) {
    rows += count;
    seams
        .readLoop()
        .executeUnordered(() -> {
          Runnable answer = answer(look, onFound, onLost);
          seams.loop().execute(() -> answered(count, answer, onLost));
        });
  }

  /** Makes pending reads end as lost. */
  void close() {
    isClosed = true;
  }

  private <T> Runnable answer(Look<T> look, Consumer<T> onFound, Runnable onLost) {
    try {
      T found = look.look();
      return () -> onFound.accept(found);
    } catch (StoreDamage damage) {
      return () -> {
        onDamage.accept(damage);
        onLost.run();
      };
    }
  }

  private void answered(int count, Runnable answer, Runnable onLost) {
    rows -= count;
    if (isClosed) {
      onLost.run();
    } else {
      answer.run();
    }
  }
}
