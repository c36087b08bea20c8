package io.flotilla.bench.simulation.cluster;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.judge.ReplicaView;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupProbe;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.host.RaftHost;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.group.OperationListener;
import io.flotilla.shardkv.rules.TransactionRows;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/** The two kinds of replicas a node of a simulated cluster has. */
public final class ReplicaViews {
  private ReplicaViews() {}

  /** The locks and decisions of a replica; empty for the controller. */
  public static Optional<TransactionRows> transactions(ReplicaView view) {
    return view instanceof OfGroup group
        ? Optional.of(group.machine().transactions())
        : Optional.empty();
  }

  /** A replica of a group of shards. */
  public record OfGroup(RaftHost host, GroupId group, KvMachine machine) implements ReplicaView {
    @Override
    public long chain() {
      return machine.chain();
    }

    @Override
    public OptionalLong damagedAfter() {
      return machine.isDamaged()
          ? OptionalLong.of(machine.applied().index())
          : OptionalLong.empty();
    }

    @Override
    public List<ShardState> shards() {
      List<ShardState> shards = new ArrayList<>(machine.shardBound());
      for (int shard = 0; shard < machine.shardBound(); shard++) {
        shards.add(machine.shard(shard));
      }
      return shards;
    }

    @Override
    public SortedMap<ByteString, Row> rows(int shard) {
      try {
        return machine.reads().rows(shard);
      } catch (StoreDamage damage) {
        throw new AssertionError("a replica that is judged can be read", damage);
      }
    }

    @Override
    public List<Namespace> namespaces() {
      return machine.reads().namespaces();
    }

    @Override
    public long expireBefore() {
      return machine.expireBefore();
    }

    @Override
    public Optional<ControllerState> controller() {
      return Optional.empty();
    }

    @Override
    public LogPosition recovered() {
      return machine.recovered().position();
    }

    @Override
    public Optional<GroupProbe> probe() {
      return host.probe(group);
    }

    @Override
    public void listen(OperationListener listener) {
      machine.listeners().onOperation(listener);
    }
  }

  /** A replica of the controller. */
  record OfController(ClusterNode node, RaftHost host) implements ReplicaView {
    @Override
    public long chain() {
      return 0;
    }

    @Override
    public List<ShardState> shards() {
      return List.of();
    }

    @Override
    public SortedMap<ByteString, Row> rows(int shard) {
      return Collections.emptySortedMap();
    }

    @Override
    public List<Namespace> namespaces() {
      return List.of();
    }

    @Override
    public long expireBefore() {
      return 0;
    }

    @Override
    public Optional<ControllerState> controller() {
      return node.controllerState();
    }

    @Override
    public LogPosition recovered() {
      return LogPosition.ZERO;
    }

    @Override
    public Optional<GroupProbe> probe() {
      return host.probe(node.controllerGroup());
    }

    @Override
    public void listen(OperationListener listener) {}
  }
}
