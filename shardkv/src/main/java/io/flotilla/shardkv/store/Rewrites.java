package io.flotilla.shardkv.store;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.shardkv.store.CheckpointWriter.Heading;
import io.flotilla.shardkv.store.memory.Overlay;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Starts the work that replaces a store's checkpoint: a new checkpoint, and beside it at most one
 * merge or sweep. On the group's loop.
 */
final class Rewrites {
  private final StoreSeams seams;
  private final CheckpointDirectory directory;
  private final FiledRows files;
  private long restores;

  /** The number of oldest layers that a running merge or sweep has reserved. */
  private int reserved;

  Rewrites(StoreSeams seams, CheckpointDirectory directory, FiledRows files) {
    this.seams = seams;
    this.directory = directory;
    this.files = files;
  }

  /** Writes a checkpoint of the changes, merged with the smallest layers. */
  void checkpoint(Heading heading, Overlay changes, Consumer<Optional<DiskException>> ended) {
    long bytes = changes.liveBytes() + seams.sizes().smallBytes();
    int absorbed =
        changes.namespaces().isEmpty()
            ? 0
            : MergeRules.absorbed(files.newest().manifest().layers(), bytes, reserved);
    write(Optional.of(heading), changes, absorbed, new Writing("flotilla_store_checkpoint", ended));
  }

  /**
   * Starts a merge if one is due, and calls {@code then} after it. Concurrent checkpoints add their
   * layers on top. A failed merge is retried after the next checkpoint. No checkpoint may be
   * running.
   */
  void maybeMerge(Runnable then) {
    int due = isMerging() ? 0 : MergeRules.due(files.newest().manifest().layers());
    if (due > 0 && MergeRules.mayReserve(files.newest().layers().size())) {
      Writing writing = reserving("flotilla_store_merge", failure -> then.run());
      write(Optional.empty(), new Overlay(seams.memory()), due, writing);
    }
  }

  /** Starts a {@link Sweeper}. No checkpoint, merge or sweep may be running. */
  void sweep(Consumer<Optional<DiskException>> ended) {
    List<Layer> layers = files.newest().layers();
    if (!MergeRules.mayReserve(layers.size())) {
      ended.accept(Optional.of(new DiskException.Full("no space to merge the newest layers")));
      return;
    }
    Writing writing = reserving("flotilla_store_sweep", ended);
    seams.fileLoop().execute(new Sweeper(seams, directory, layers, restores, writing)::run);
  }

  /** Whether a merge or sweep is running. */
  boolean isMerging() {
    return reserved > 0;
  }

  /** A snapshot has replaced the checkpoint, which cancels all running work. */
  void restored() {
    restores++;
    reserved = 0;
  }

  private Writing reserving(String metric, Consumer<Optional<DiskException>> ended) {
    reserved = files.newest().layers().size();
    long begunAfter = restores;
    return new Writing(
        metric,
        failure -> {
          reserved = restores == begunAfter ? 0 : reserved;
          ended.accept(failure);
        });
  }

  private void write(Optional<Heading> heading, Overlay changes, int count, Writing writing) {
    Checkpoint base = files.newest();
    LayerWriter.Sources sources =
        new LayerWriter.Sources(
            changes,
            base.layers().subList(0, count),
            count == base.layers().size(),
            seams.sizes().fileBytes());
    CheckpointWriter.begin(
        directory,
        seams,
        new CheckpointWriter.Plan(heading, base, sources, changes.liveBytes(), restores),
        writing);
  }

  /** Adopts a written checkpoint, unless a restore superseded it, and reports the result. */
  private final class Writing implements CheckpointWriter.Listener, Sweeper.Listener {
    private final long startNanos = seams.loop().nanoTime();
    private final long begunAfter = restores;
    private final String metric;
    private final Consumer<Optional<DiskException>> ended;

    Writing(String metric, Consumer<Optional<DiskException>> ended) {
      this.metric = metric;
      this.ended = ended;
    }

    @Override
    public void written(Checkpoint checkpoint) {
      seams
          .loop()
          .execute(
              () -> {
                adopt(checkpoint);
                end(Optional.empty());
              });
    }

    @Override
    public void committed(Checkpoint checkpoint, Runnable next) {
      seams
          .loop()
          .execute(
              () -> {
                adopt(checkpoint);
                // The next table may need the space of the one that was just replaced.
                files.afterReads(next);
              });
    }

    @Override
    public void failed(DiskException failure) {
      ended(Optional.of(failure));
    }

    @Override
    public void ended(Optional<DiskException> failure) {
      seams.loop().execute(() -> end(failure));
    }

    @Override
    public void damaged(StoreDamage damage) {
      failed(new DiskException.Broken(damage.file() + " is damaged", damage));
      seams.loop().execute(() -> files.damaged(damage));
    }

    private void adopt(Checkpoint checkpoint) {
      if (restores == begunAfter) {
        files.takeOver(checkpoint);
      } else {
        files.release(checkpoint);
      }
    }

    private void end(Optional<DiskException> failure) {
      if (failure.isPresent()) {
        seams.meter().count(metric + "_failures_total", 1);
      } else {
        seams.meter().observe(metric + "_seconds", (seams.loop().nanoTime() - startNanos) / 1e9);
      }
      if (!files.isClosed()) {
        ended.accept(failure);
      }
    }
  }
}
