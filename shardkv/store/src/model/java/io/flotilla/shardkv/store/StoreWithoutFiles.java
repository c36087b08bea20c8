package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.SnapshotParts;
import io.flotilla.raft.StateMachine;
import io.flotilla.shardkv.store.row.HeadHint;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What is trivial for a store without files, which needs no upkeep and suffers no damage. */
public abstract class StoreWithoutFiles implements KvStore {
  @Override
  public long recoveredSnapshotIndex() {
    return 0;
  }

  @Override
  public Optional<LogPosition> lost() {
    return Optional.empty();
  }

  @Override
  public void regained() {}

  @Override
  public void onDamage(Consumer<StoreDamage> listener) {}

  @Override
  public Optional<RowHead> head(Namespace namespace, ByteString key) throws StoreDamage {
    return RowHead.of(get(namespace, RowKind.DATA, key));
  }

  @Override
  public Optional<RowHead> head(Namespace namespace, ByteString key, HeadHint hint)
      throws StoreDamage {
    return head(namespace, key);
  }

  @Override
  public Optional<HeadHint> hint(Namespace namespace, ByteString key, long index) {
    return Optional.empty();
  }

  @Override
  public void putBrief(Namespace namespace, ByteString key, Row row) {
    put(namespace, RowKind.SESSION, key, row);
  }

  @Override
  public List<KeyHead> heads(Namespace namespace, KeyRange range, int max) throws StoreDamage {
    return scan(namespace, RowKind.DATA, range.from()).heads(range, max);
  }

  @Override
  public void fetchHeads(Namespace namespace, KeyRange range, int max, Runnable then) {
    then.run();
  }

  @Override
  public int checkpointsBegun() {
    return 0;
  }

  @Override
  public boolean wantsCheckpoint(boolean isQuiet) {
    return false;
  }

  @Override
  public boolean wastesSpace(StateMachine.Thrift thrift, LiveRows live) {
    return false;
  }

  @Override
  public void freeSpace(
      StateMachine.Thrift thrift, LiveRows live, StateMachine.CheckpointDone done) {
    done.durable();
  }

  @Override
  public StateMachine.Room room() {
    return StateMachine.Room.ENOUGH;
  }

  @Override
  public Optional<SalvagedCheckpoint> salvage() throws DiskException, StoreDamage {
    return Optional.empty();
  }

  @Override
  public Optional<SnapshotParts> snapshotParts() {
    return Optional.empty();
  }

  @Override
  public void checkDirectory(List<RowKey> rows, DirectoryVerdicts verdicts) {
    verdicts.checked(rows.size(), true);
  }
}
