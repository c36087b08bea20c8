package io.flotilla.bench.simulation.mix;

import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.raft.GroupId;
import io.flotilla.shardkv.group.KvMachine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Knows which nodes must have a change in their history on disk, unless they have dropped some. */
final class StoredChanges {
  private final List<Replica> replicas = new ArrayList<>();

  /** A replica from its opening to the end of its process. */
  private static final class Replica {
    final ClusterNode node;
    final int life;
    final int disk;
    final GroupId group;

    /** For each shard and version, the applied index before the change. */
    final Map<List<Long>, Long> applied = new LinkedHashMap<>();

    final Set<Long> checkpointsBegun = new TreeSet<>();

    /** The index of a checkpoint that a later process has found. */
    long covered;

    Replica(ClusterNode node, GroupId group) {
      this.node = node;
      this.life = node.process().lives();
      this.disk = node.disks();
      this.group = group;
    }

    boolean holds(int shard, long version) {
      Long index = applied.get(List.of((long) shard, version));
      return index != null
          && node.isStarted()
          && node.disks() == disk
          && (node.process().lives() == life || index < covered);
    }
  }

  void opened(ClusterNode node, KvMachine machine) {
    long recovered = machine.recovered().position().index();
    for (Replica earlier : replicas) {
      if (earlier.node.id() == node.id()
          && earlier.group.equals(machine.group())
          && earlier.checkpointsBegun.contains(recovered)) {
        earlier.covered = Math.max(earlier.covered, recovered);
      }
    }
    Replica replica = new Replica(node, machine.group());
    replicas.add(replica);
    machine
        .listeners()
        .beforeCheckpoint(() -> replica.checkpointsBegun.add(machine.applied().index()));
    machine
        .listeners()
        .onKey(
            (shard, key, version, previous, after, isExpired) ->
                replica.applied.put(List.of((long) shard, version), machine.applied().index()));
  }

  /** The nodes that have applied a change, and still run or have a checkpoint that covers it. */
  List<Integer> holders(int shard, long version) {
    return replicas.stream()
        .filter(replica -> replica.holds(shard, version))
        .map(replica -> replica.node.id())
        .toList();
  }
}
