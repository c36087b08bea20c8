package io.flotilla.copies.mirror;

import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.v1.Lineage;
import java.util.List;
import java.util.stream.Stream;

/** The rules by which the lineages of two clusters say which is the primary. Pure. */
final class Lineages {
  /** Every shard stores the endpoints of a successor, and every refusal carries them. */
  private static final int ENDPOINTS_MAX = 5;

  private Lineages() {}

  /** The lineage of a standby that takes over from the cluster {@code name}. */
  static Lineage after(String name, Lineage its) {
    return Lineage.newBuilder()
        .setPromotions(its.getPromotions() + 1)
        .addAllPredecessors(
            Stream.concat(its.getPredecessorsList().stream(), Stream.of(name)).distinct().toList())
        .build();
  }

  /** The lineage of a demoted cluster that gives up its successor, which may have been promoted. */
  static Lineage overruling(Lineage own) {
    return after(own.getSuccessor(), own).toBuilder()
        .setPromotions(own.getPromotions() + 2)
        .build();
  }

  static Lineage withSuccessor(Lineage own, String name, ShardMap its) {
    return withoutSuccessor(own).toBuilder()
        .setSuccessor(name)
        .addAllSuccessorEndpoints(endpoints(its))
        .build();
  }

  static Lineage withoutSuccessor(Lineage own) {
    return own.toBuilder().clearSuccessor().clearSuccessorEndpoints().build();
  }

  /** The addresses that a cluster gives its clients, which may not be those of an operator. */
  static List<String> endpoints(ShardMap map) {
    return map.groups().values().stream()
        .flatMap(group -> group.nodes().stream())
        .map(NodeAddress::client)
        .distinct()
        .limit(ENDPOINTS_MAX)
        .toList();
  }
}
