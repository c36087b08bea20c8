package io.flotilla.bench.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.service.Operations;
import io.flotilla.shardkv.store.row.Row;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Every change that a replica has applied, and the nodes that must still have it in their history.
 */
final class AppliedChanges {
  record Change(ByteString key, Optional<ByteString> value, long version) {}

  private record Place(int shard, long version) {}

  private record Copy(ClusterNode node, int life, long bytesBefore) {}

  private final SimCluster cluster;
  private final Set<KvMachine> known = new LinkedHashSet<>();
  private final Map<Integer, TreeMap<Long, Change>> byShard = new TreeMap<>();
  private final Map<Place, List<Copy>> copies = new LinkedHashMap<>();
  private final long[] bytesByNode;

  AppliedChanges(SimCluster cluster) {
    this.cluster = cluster;
    this.bytesByNode = new long[cluster.nodes().size() + 1];
    cluster.simulation().afterEveryEvent(() -> cluster.nodes().forEach(this::listen));
  }

  TreeMap<Long, Change> of(int shard) {
    return byShard.computeIfAbsent(shard, any -> new TreeMap<>());
  }

  /** The nodes that have run since they applied a change, and have applied little after it. */
  List<Integer> holders(int shard, long version) {
    // Pages may be half empty, and are evicted whole.
    long surelyKept = cluster.config().store().memoryBytes() / 8 / 3;
    return copies.getOrDefault(new Place(shard, version), List.of()).stream()
        .filter(copy -> copy.node().isStarted() && copy.node().process().lives() == copy.life())
        .filter(copy -> bytesByNode[copy.node().id()] - copy.bytesBefore() < surelyKept)
        .map(copy -> copy.node().id())
        .toList();
  }

  private void listen(ClusterNode node) {
    for (OpenGroup group : node.operations().map(Operations::groups).orElse(List.of())) {
      if (known.add(group.machine())) {
        group
            .machine()
            .listenToKeys(
                (shard, key, version, previous, after, isExpired) ->
                    applied(node, shard, new Change(key, after.map(Row::value), version)));
      }
    }
  }

  private void applied(ClusterNode node, int shard, Change change) {
    assertThat(of(shard).computeIfAbsent(change.version(), any -> change)).isEqualTo(change);
    copies
        .computeIfAbsent(new Place(shard, change.version()), any -> new ArrayList<>())
        .add(new Copy(node, node.process().lives(), bytesByNode[node.id()]));
    bytesByNode[node.id()] +=
        16 + change.key().size() + change.value().orElse(ByteString.EMPTY).size();
  }
}
