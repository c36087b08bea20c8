package io.flotilla.bench.simulation.judge;

import com.google.protobuf.ByteString;
import io.flotilla.raft.GroupProbe;
import io.flotilla.raft.LogPosition;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardkv.group.OperationListener;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/** A view of a live replica's internal state. Calls may copy data. */
public interface ReplicaView {
  /** A hash over all applied effects; 0 for the controller's group. */
  long chain();

  /**
   * If its machine has stopped at damage, the index of the last entry that it has applied whole.
   * Its host counts further entries until the next task.
   */
  default OptionalLong damagedAfter() {
    return OptionalLong.empty();
  }

  /** The state of each shard known to the group; empty for the controller's group. */
  List<ShardState> shards();

  /** This replica's data rows of a shard by key, whether or not it is served. */
  SortedMap<ByteString, Row> rows(int shard);

  /** The generations of shards of which there may be rows here. */
  List<Namespace> namespaces();

  /** Sessions of blocks below this one have expired. */
  long expireBefore();

  /** The controller's state as applied here; empty for groups of shards. */
  Optional<ControllerState> controller();

  /** The position of the checkpoint that the state machine started from. */
  LogPosition recovered();

  /** The log and the core's internal state; empty once the replica is closed. */
  Optional<GroupProbe> probe();

  /** Adds a listener to clients' operations that are applied here. */
  void listen(OperationListener listener);
}
