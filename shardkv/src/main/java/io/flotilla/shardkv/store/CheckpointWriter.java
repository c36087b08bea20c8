package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;

/**
 * Writes a layer and commits it, as a new checkpoint or as a merge. Two writers may run on one
 * store if they merge different layers. Works in slices, on the file loop.
 */
final class CheckpointWriter {
  /**
   * What to write.
   *
   * @param heading the new checkpoint's position and metadata; empty for a merge
   * @param base the checkpoint that holds the layers to merge
   * @param sources the inputs of the new layer
   * @param begunAfter the restore count at the start; another restore cancels the plan
   */
  record Plan(
      Optional<Heading> heading, Checkpoint base, LayerWriter.Sources sources, long begunAfter) {}

  /** A checkpoint's log position and the state machine's opaque metadata. */
  record Heading(SnapshotHeader header, ByteString meta) {}

  /** Receives the result once, on the file loop; never if the store was closed. */
  interface Listener {
    /** The checkpoint is committed and retained. */
    void written(Checkpoint checkpoint);

    /** The previous checkpoint is still current. After Broken, either one may be. */
    void failed(DiskException failure);

    /** The previous checkpoint is still current, but corrupt. */
    void damaged(StoreDamage damage);
  }

  private final CheckpointDirectory directory;
  private final EventLoop fileLoop;
  private final Plan plan;
  private final Listener listener;
  private final LayerWriter writer;

  private CheckpointWriter(
      CheckpointDirectory directory, EventLoop fileLoop, Plan plan, Listener listener) {
    this.directory = directory;
    this.fileLoop = fileLoop;
    this.plan = plan;
    this.listener = listener;
    this.writer = new LayerWriter(directory, plan.sources());
  }

  /** Begins to write; called on the loop that knows {@code plan.base()} to be retained. */
  static void begin(
      CheckpointDirectory directory, EventLoop fileLoop, Plan plan, Listener listener) {
    fileLoop.execute(
        () -> {
          directory.retain(plan.base());
          new CheckpointWriter(directory, fileLoop, plan, listener).run();
        });
  }

  /** Writes one slice and schedules the next. */
  private void run() {
    if (directory.isClosed()) {
      writer.discard();
      return;
    }
    // SAFETY restored-is-not-overwritten: an older checkpoint never replaces a snapshot
    if (directory.restores() != plan.begunAfter()) {
      fail(new DiskException.Full("a restored checkpoint took the place of the one being written"));
      return;
    }
    long startNanos = fileLoop.nanoTime();
    Optional<Checkpoint> next = Optional.empty();
    try {
      directory.settle();
      if (writer.writeSlice()) {
        next = Optional.of(next());
        directory.draft(next.get().manifest());
      }
    } catch (DiskException e) {
      fail(e);
      return;
    } catch (StoreDamage e) {
      end();
      listener.damaged(e);
      return;
    }
    if (next.isPresent()) {
      commit(next.get());
    } else if (plan.heading().isPresent()) {
      fileLoop.execute(this::run);
    } else {
      // A merge is not urgent, so it uses at most half of the loop's time.
      fileLoop.schedule(fileLoop.nanoTime() - startNanos, this::run);
    }
  }

  /** The current checkpoint with the new layer replacing its inputs. */
  private Checkpoint next() {
    Manifest now = directory.current().manifest();
    Heading heading = plan.heading().orElse(new Heading(now.header(), now.meta()));
    List<Layer> layers = directory.current().replaced(plan.sources().layers(), writer.layer());
    return new Checkpoint(heading.header(), heading.meta(), layers);
  }

  private void commit(Checkpoint next) {
    try {
      directory.commitDraft(next, writer.numbers());
    } catch (DiskException e) {
      directory.release(plan.base());
      listener.failed(e);
      return;
    }
    directory.release(plan.base());
    listener.written(next);
  }

  private void fail(DiskException failure) {
    end();
    listener.failed(failure);
  }

  /** Discards the new files. The current checkpoint stays. */
  private void end() {
    writer.discard();
    directory.release(plan.base());
  }
}
