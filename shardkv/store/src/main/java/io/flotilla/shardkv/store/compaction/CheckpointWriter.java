package io.flotilla.shardkv.store.compaction;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.shardkv.store.checkpoint.Checkpoint;
import io.flotilla.shardkv.store.checkpoint.CheckpointDirectory;
import io.flotilla.shardkv.store.checkpoint.Layer;
import io.flotilla.shardkv.store.checkpoint.Manifest;
import io.flotilla.shardkv.store.resources.MergeSpace;
import io.flotilla.shardkv.store.resources.MergeTurns;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes a layer of sorted tables and commits it, as a new checkpoint or as one step of a merge.
 *
 * <p>The store has no log of its own, and Raft may delete its log up to the last checkpoint. So the
 * checkpoint on disk is the replica's only copy of everything before, and a crash must never find
 * it half written. A writer therefore creates only new files, and commits them by renaming a new
 * {@link Manifest} into place. It works in slices, so that a long merge does not hold up the file
 * loop. Several writers may run on one store if they merge different layers.
 *
 * <p><b>Invariant:</b> the manifest on disk names only complete files, which hold the rows as of
 * exactly its log position, and no writer moves that position back.
 *
 * <p>A writer cannot simply commit the manifest that it planned at its start, because the store
 * moves on between slices. Suppose that a merge begins at log index 100, and that a checkpoint at
 * index 200 adds a layer meanwhile. The planned manifest would drop that layer, after Raft has
 * deleted the entries up to 200. So a writer replaces only its own inputs, in whichever checkpoint
 * is current when it ends. If a snapshot from the leader has replaced the whole store meanwhile,
 * the writer gives up.
 *
 * <p>On the file loop.
 */
public final class CheckpointWriter {
  /**
   * What to write.
   *
   * @param heading the new checkpoint's position and metadata; empty for a merge
   * @param base the checkpoint that holds the layers to merge
   * @param sources the inputs of the new layer; its older layers are left out if space is short
   * @param step what a merge takes now, or all namespaces of a checkpoint
   * @param freshBytes the size of the changes from memory
   * @param begunAfter the restore count at the start; another restore cancels the plan
   */
  public record Plan(
      Optional<Heading> heading,
      Checkpoint base,
      LayerWriter.Sources sources,
      MergeRules.Step step,
      long freshBytes,
      long begunAfter) {}

  /** A checkpoint's log position and the state machine's opaque metadata. */
  public record Heading(SnapshotHeader header, ByteString meta) {}

  /** Receives the result once, on the file loop; never if the store was closed. */
  public interface Listener {
    /** The checkpoint is committed and retained. It has {@code layers} in place of the inputs. */
    void written(Checkpoint checkpoint, List<Layer> layers);

    /** The previous checkpoint is still current. After Broken, either one may be. */
    void failed(DiskException failure);

    /** The previous checkpoint is still current, but corrupt. */
    void damaged(StoreDamage damage);
  }

  private final CheckpointDirectory directory;
  private final EventLoop fileLoop;
  private final MergeSpace space;
  private final MergeTurns turns;
  private final Plan plan;
  private final LayerWriter.Sources sources;
  private final long inputBytes;
  private final long promisedBytes;
  private final Listener listener;
  private final LayerWriter writer;

  private CheckpointWriter(
      CheckpointDirectory directory, StoreSeams seams, Plan plan, int layers, Listener listener) {
    this.directory = directory;
    this.fileLoop = seams.fileLoop();
    this.space = seams.space();
    this.turns = seams.turns();
    this.plan = plan;
    this.sources = plan.sources().newest(layers);
    this.inputBytes = sources.layers().stream().mapToLong(each -> each.entry().size()).sum();
    this.promisedBytes =
        plan.heading().isPresent() ? plan.freshBytes() + inputBytes : plan.step().bytes();
    this.listener = listener;
    this.writer = new LayerWriter(directory, sources, plan.step().namespaces());
  }

  /** Begins to write; called on the loop that knows {@code plan.base()} to be retained. */
  public static void begin(
      CheckpointDirectory directory, StoreSeams seams, Plan plan, Listener listener) {
    seams
        .fileLoop()
        .execute(() -> {
          try {
            int layers = fitting(plan, seams.space().room());
            new CheckpointWriter(directory, seams, plan, layers, listener).start();
          } catch (DiskException failure) {
            listener.failed(failure);
          }
        });
  }

  /**
   * How many of the plan's layers are rewritten. Finding that out by trying would fill the disk.
   */
  private static int fitting(Plan plan, long roomBytes) throws DiskException {
    int wanted = plan.sources().layers().size();
    if (plan.heading().isPresent()) {
      return MergeRules.fitting(
          plan.base().manifest().layers(), wanted, roomBytes - plan.freshBytes());
    }
    if (plan.step().bytes() > roomBytes) {
      throw new DiskException.Full("no space to merge " + wanted + " layers");
    }
    return wanted;
  }

  private void start() {
    directory.retain(plan.base());
    space.promise(promisedBytes);
    if (plan.heading().isPresent()) {
      run();
    } else {
      later();
    }
  }

  private void later() {
    if (plan.heading().isPresent()) {
      fileLoop.execute(this::run);
    } else {
      turns.add(inputBytes, directory.current().layers().size(), this::run);
    }
  }

  /** Writes one slice and schedules the next. */
  private void run() {
    if (directory.isClosed()) {
      end();
      return;
    }
    // SAFETY restored-is-not-overwritten: an older checkpoint never replaces a snapshot
    if (directory.restores() != plan.begunAfter()) {
      fail(new DiskException.Full("a restored checkpoint took the place of the one being written"));
      return;
    }
    List<Layer> layers = List.of();
    Optional<Checkpoint> next = Optional.empty();
    try {
      directory.settle();
      if (writer.writeSlice()) {
        layers = replacements();
        next = Optional.of(next(layers));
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
      commit(next.get(), layers);
    } else {
      later();
    }
  }

  /** What is left of the inputs. The new rows go into the oldest of them. */
  private List<Layer> replacements() {
    List<Layer> inputs = sources.layers();
    if (inputs.isEmpty()) {
      return writer.layer().stream().toList();
    }
    List<Layer> layers = new ArrayList<>();
    for (int i = 0; i < inputs.size(); i++) {
      Optional<Layer> merged = i == inputs.size() - 1 ? writer.layer() : Optional.empty();
      inputs.get(i).after(plan.step().first(), plan.step().next(), merged).ifPresent(layers::add);
    }
    return List.copyOf(layers);
  }

  /** The current checkpoint with {@code replacements} in place of the inputs. */
  private Checkpoint next(List<Layer> replacements) {
    Manifest now = directory.current().manifest();
    Heading heading = plan.heading().orElse(new Heading(now.header(), now.meta()));
    List<Layer> layers = directory.current().replaced(sources.layers(), replacements);
    return new Checkpoint(heading.header(), heading.meta(), layers);
  }

  private void commit(Checkpoint next, List<Layer> layers) {
    try {
      directory.commitDraft(next, writer.numbers());
    } catch (DiskException e) {
      release();
      listener.failed(e);
      return;
    }
    release();
    listener.written(next, layers);
  }

  private void fail(DiskException failure) {
    end();
    listener.failed(failure);
  }

  /** Discards the new files. The current checkpoint stays. */
  private void end() {
    writer.discard();
    release();
  }

  private void release() {
    space.promise(-promisedBytes);
    directory.release(plan.base());
  }
}
