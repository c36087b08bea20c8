package io.flotilla.deploy.ctl.inspect;

import io.flotilla.client.admin.ReplicaDigest;
import io.flotilla.deploy.view.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/** Compares the digests of a group's replicas with the most common one. */
final class DigestComparison {
  /** The most differing shards that are listed for one replica. */
  private static final int NAMED_MAX = 8;

  /** The digest of a shard that the other replicas do not have. */
  private static final ReplicaDigest.Shard NOTHING = new ReplicaDigest.Shard(-1, 0, 0, 0, 0, 0);

  private final int gid;
  private final List<ReplicaDigest> replicas;
  private final List<ReplicaDigest.Shard> common;

  DigestComparison(int gid, List<ReplicaDigest> replicas) {
    this.gid = gid;
    this.replicas = replicas;
    this.common =
        known().stream()
            .max(Comparator.comparingLong(one -> agreeing(one.shards())))
            .map(ReplicaDigest::shards)
            .orElse(List.of());
  }

  boolean isEqual() {
    return agreeing(common) == known().size();
  }

  boolean isComplete() {
    return known().size() == replicas.size();
  }

  /** The nodes that have given no digest. */
  List<Integer> missing() {
    return replicas.stream().filter(each -> !each.isKnown()).map(ReplicaDigest::node).toList();
  }

  /** Rows of the group. */
  long rows() {
    return common.stream().mapToLong(ReplicaDigest.Shard::rowCount).sum();
  }

  void addTo(Table table) {
    for (ReplicaDigest replica : replicas) {
      boolean isSame = replica.shards().equals(common);
      String verdict = !replica.isKnown() ? "not compared" : isSame ? "equal" : "differs";
      List<ReplicaDigest.Shard> shards = replica.shards();
      table.row(
          gid,
          replica.node(),
          replica.index(),
          shards.size(),
          shards.stream().mapToLong(ReplicaDigest.Shard::rowCount).sum(),
          shards.stream().mapToLong(ReplicaDigest.Shard::sessionCount).sum(),
          replica.isKnown() ? digest(shards) : "",
          verdict,
          replica.isKnown() ? differences(shards) : "");
    }
  }

  private List<ReplicaDigest> known() {
    return replicas.stream().filter(ReplicaDigest::isKnown).toList();
  }

  private long agreeing(List<ReplicaDigest.Shard> shards) {
    return known().stream().filter(other -> other.shards().equals(shards)).count();
  }

  private String differences(List<ReplicaDigest.Shard> shards) {
    if (known().size() == 1) {
      return "no other replica to compare with";
    }
    List<String> found = new ArrayList<>();
    TreeMap<Integer, ReplicaDigest.Shard> others = new TreeMap<>();
    common.forEach(shard -> others.put(shard.shard(), shard));
    for (ReplicaDigest.Shard one : shards) {
      ReplicaDigest.Shard other = others.getOrDefault(one.shard(), NOTHING);
      if (!one.equals(other)) {
        found.add("shard " + one.shard() + ":" + aspects(one, other));
      }
    }
    boolean isMore = found.size() > NAMED_MAX;
    return String.join("; ", found.subList(0, Math.min(found.size(), NAMED_MAX)))
        + (isMore ? "; and " + (found.size() - NAMED_MAX) + " more" : "");
  }

  private static String aspects(ReplicaDigest.Shard one, ReplicaDigest.Shard other) {
    return (one.rows() == other.rows() ? "" : " rows")
        + (one.sessions() == other.sessions() ? "" : " sessions")
        + (one.counters() == other.counters() ? "" : " counters");
  }

  private static String digest(List<ReplicaDigest.Shard> shards) {
    long all = 0;
    for (ReplicaDigest.Shard shard : shards) {
      for (long part : List.of(shard.rows(), shard.sessions(), shard.counters())) {
        all = Long.rotateLeft(all, 7) * 31 + part;
      }
    }
    return String.format(Locale.ROOT, "%016x", all);
  }
}
