package io.flotilla.client.cluster;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.v1.Lineage;
import io.flotilla.v1.ReservationResponse;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A cluster that a client has found, with what it has said of itself. Pure.
 *
 * @param role the result of the last read. If it is present, so is the map
 * @param reads how many reads of the role have ended, with or without an answer
 */
record Site(String cluster, Optional<ReservationResponse> role, Optional<ShardMap> map, int reads) {
  boolean hasReported() {
    return reads > 0;
  }

  boolean isSilent() {
    return hasReported() && role.isEmpty();
  }

  /** Whether the role is known, or two reads failed. A starting JVM may be too slow for one. */
  boolean hasHadItsTime() {
    return role.isPresent() || reads > 1;
  }

  boolean isPrimary() {
    return role.filter(known -> ClusterRole.of(known) == ClusterRole.PRIMARY).isPresent();
  }

  boolean isCopy() {
    return role.filter(ClusterRole::isCopy).isPresent();
  }

  boolean isSuperseded() {
    return !isPrimary() && !lineage().getSuccessor().isEmpty();
  }

  /** Empty while the role is unknown. */
  Lineage lineage() {
    return role.map(ReservationResponse::getLineage).orElse(Lineage.getDefaultInstance());
  }

  /**
   * Whether the two clusters are known to be sites of the same data. A standby shows only admins
   * whose copy it is, so it passes for that of any cluster.
   */
  boolean isRelatedTo(Site other) {
    return isCopy() || other.isCopy() || !Collections.disjoint(family(), other.family());
  }

  static boolean areRelated(List<Site> sites) {
    return sites.stream().allMatch(one -> sites.stream().allMatch(one::isRelatedTo));
  }

  private List<String> family() {
    return Stream.concat(
            Stream.of(cluster, lineage().getSuccessor()), lineage().getPredecessorsList().stream())
        .filter(id -> !id.isEmpty())
        .toList();
  }
}
