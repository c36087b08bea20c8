package io.flotilla.bench.jmh;

import com.google.protobuf.ByteString;
import io.flotilla.base.Meter;
import io.flotilla.base.check.Check;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.FileDisk;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.StateMachine;
import io.flotilla.shardkv.store.SortedFileStore;
import io.flotilla.shardkv.store.memory.TableMemory;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.List;

/** A store on the real disk whose file operations run synchronously. One thread. */
final class FiledStore implements AutoCloseable {
  private final List<ByteString> keys = Payloads.keys();
  private final Scratch scratch = new Scratch();
  private final SortedFileStore store = Scratch.made(this::open);
  private boolean isDurable;

  SortedFileStore rows() {
    return store;
  }

  /** Puts every {@code step}th of the {@link Payloads#KEYS} rows. */
  void put(Namespace namespace, int step) {
    for (int i = 0; i < Payloads.KEYS; i += step) {
      store.put(namespace, RowKind.DATA, keys.get(i), Row.of(Payloads.value(i), i + 1));
    }
  }

  /** Writes out what has changed. The store may put that off, which would look very fast. */
  void checkpoint() {
    isDurable = false;
    store.checkpoint(
        new SnapshotHeader(new LogPosition(1, 1), Membership.of(List.of(1))),
        ByteString.EMPTY,
        new StateMachine.CheckpointDone() {
          @Override
          public void durable() {
            isDurable = true;
          }

          @Override
          public void failed(DiskException failure) {
            Scratch.BROKEN.accept(failure);
          }
        });
    Check.that(isDurable, "the checkpoint was not written");
  }

  @Override
  public void close() {
    store.close();
    scratch.delete();
  }

  private SortedFileStore open() throws Exception {
    InlineLoop loop = new InlineLoop();
    FileDisk disk = FileDisk.open(scratch.directory());
    StoreSizes sizes = StoreSizes.DEFAULT.compressing(true);
    StoreSeams seams = new StoreSeams(disk, loop, loop, loop, sizes, Meter.NONE);
    // Filters and blocks have a server's memory, but rows that are in files too have none.
    return SortedFileStore.open(
        new StoreSeams(
            disk,
            loop,
            loop,
            loop,
            sizes,
            new TableMemory(1),
            seams.reads(),
            seams.space(),
            seams.mapped(),
            seams.cache(),
            seams.turns(),
            Meter.NONE),
        "group");
  }
}
