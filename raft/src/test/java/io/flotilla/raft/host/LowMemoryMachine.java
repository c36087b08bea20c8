package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.raft.ApplyBatch;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.Membership;
import io.flotilla.raft.RaftGroup;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.raft.SnapshotSink;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.raft.StateMachine;
import java.util.ArrayList;
import java.util.List;

/** An empty state machine that reports low memory on demand, and opens its own group. */
public final class LowMemoryMachine implements StateMachine<Long>, NodeRole {
  public final List<CheckpointDone> asked = new ArrayList<>();
  public final List<CheckpointDone> freeing = new ArrayList<>();
  public boolean hasDeadRows;
  public int requests;
  public boolean isShort;
  public long fileBytes;
  boolean isClosed;
  public Room room = Room.ENOUGH;
  public ByteString urgent = ByteString.EMPTY;
  public RaftGroup<Long> group;
  private final int gid;

  public LowMemoryMachine() {
    this(1);
  }

  public LowMemoryMachine(int gid) {
    this.gid = gid;
  }

  @Override
  public void start(NodeAccess access) {
    List<NodeAddress> nodes = access.identity().controllers();
    Membership voters = Membership.of(nodes.stream().map(NodeAddress::node).toList());
    GroupSpec spec = new GroupSpec(new GroupId(gid, 1), voters);
    group = access.host().open(spec, this, GroupListener.NONE);
  }

  @Override
  public void stop() {}

  @Override
  public long fileBytes() {
    return fileBytes;
  }

  @Override
  public SnapshotHeader recovered() {
    return SnapshotHeader.NONE;
  }

  @Override
  public void apply(ApplyBatch<Long> batch) {
    assertThat(isClosed).as("commands for a closed machine").isFalse();
    batch.commands().forEach(command -> batch.answers().answer(command, 0L));
  }

  @Override
  public Room room() {
    return room;
  }

  @Override
  public boolean isUrgent(ByteString command) {
    return command.equals(urgent);
  }

  @Override
  public boolean wantsCheckpoint(boolean isQuiet) {
    requests++;
    return isShort;
  }

  @Override
  public void checkpoint(SnapshotHeader header, CheckpointDone done) {
    asked.add(done);
  }

  @Override
  public boolean wastesSpace(Thrift thrift) {
    return hasDeadRows && thrift != Thrift.BUSY;
  }

  @Override
  public void freeSpace(Thrift thrift, CheckpointDone done) {
    freeing.add(done);
  }

  @Override
  public SnapshotSource openSnapshot() {
    throw new AssertionError("unexpected call");
  }

  @Override
  public SnapshotSink beginRestore(SnapshotHeader header, long length) {
    throw new AssertionError("unexpected call");
  }

  @Override
  public void restored() {}

  @Override
  public void close() {
    isClosed = true;
  }
}
