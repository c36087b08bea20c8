package io.flotilla.client.cluster;

import io.flotilla.v1.Lineage;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The cluster that a client belongs to, with all that it knows of that cluster's past. It only
 * gains facts, each in one step, so it stays true after an error and outlives a restart.
 */
final class ClusterLineage {
  /** Its id; empty until a client that names none has heard of one. */
  final String cluster;

  private final Set<String> family = new ConcurrentSkipListSet<>();
  private volatile long promotions;

  ClusterLineage(String cluster) {
    this.cluster = cluster;
    family.add(cluster);
  }

  /** Takes what the cluster says of itself. An older answer takes nothing away. */
  void learn(Lineage own) {
    if (own.getPromotions() > promotions) {
      promotions = own.getPromotions();
    }
    family.addAll(own.getPredecessorsList());
  }

  List<String> predecessors() {
    return family.stream().filter(member -> !member.equals(cluster)).toList();
  }

  /** Whether the other cluster has held the same data, before this one or after it. */
  boolean isRelated(Site other) {
    return family.contains(other.cluster())
        || !Collections.disjoint(family, other.lineage().getPredecessorsList());
  }

  boolean isSucceededBy(Site other) {
    // SAFETY clients-never-go-back: an old primary that has returned lacks acknowledged writes
    if (other.lineage().getPromotions() <= promotions) {
      return false;
    }
    return other.isPrimary() && isRelated(other);
  }

  /** Tells the user that the client does not use {@code stranger}. */
  String notUsed(String stranger, String address) {
    return "the cluster "
        + stranger
        + " answers at "
        + address
        + ", but this client keeps to the cluster "
        + cluster
        + "; if that is gone for good, restart the client";
  }
}
