package io.flotilla.deploy.health;

import com.google.common.math.LongMath;
import io.flotilla.base.shard.Epochs;
import io.flotilla.base.text.Plural;
import io.flotilla.client.reserve.ClusterRole;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.deploy.view.ReservedStatus;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.internal.v1.ReplicasResponse;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.ReservationResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compares what a forced recovery would keep with what the promotion of a standby would. Every
 * change raises the counter of its shard by one, and a standby records the counters of its last
 * cut, so their differences count the changes that only one side has. Pure.
 */
public final class StandbyComparison {
  private final String cluster;

  /** The highest counter of each shard on any surviving replica; 0 if none has the shard. */
  private final long[] counters;

  private final BitSet survived = new BitSet();

  private final long unapplied;

  /** The side of the cluster that {@code reports} describe, from the replicas of its data nodes. */
  public StandbyComparison(NodeReports reports, Collection<ReplicasResponse> nodes) {
    List<ReplicaStatus> replicas =
        nodes.stream().flatMap(node -> node.getReplicasList().stream()).toList();
    this.cluster = reports.cluster();
    this.counters = new long[reports.shardCount()];

    this.unapplied = unapplied(replicas);
    for (ReplicaStatus replica : counters.length > 0 ? replicas : List.<ReplicaStatus>of()) {
      for (int i = 0; i < replica.getServingCount(); i++) {
        int shard = replica.getServing(i);
        counters[shard] = Math.max(counters[shard], replica.getCounters(i));
        survived.set(shard);
      }
    }
  }

  /** How much speaks against a recovery, from least to most. */
  public enum Weight {
    NOTHING,
    UNKNOWN,
    AHEAD,
    PROMOTED
  }

  /**
   * What is known of one standby.
   *
   * @param changesAhead the changes that only the standby has
   * @param advice what to do if this standby weighs most
   */
  public record Finding(
      List<String> facts, Weight weight, long changesAhead, Optional<String> advice) {
    /** A finding without a count, whose facts say all. */
    public static Finding of(Weight weight, String... facts) {
      return new Finding(List.of(facts), weight, 0, Optional.empty());
    }
  }

  /** The facts of all standbys, and then the one advice that keeps the most. */
  public static List<String> sentences(List<Finding> findings) {
    List<String> lines = new ArrayList<>();
    findings.forEach(finding -> lines.addAll(finding.facts()));
    findings.stream()
        .max(
            Comparator.comparing(Finding::weight)
                .thenComparingLong(Finding::changesAhead)
                .thenComparing(finding -> finding.advice().isPresent()))
        .flatMap(Finding::advice)
        .ifPresent(lines::add);
    return lines;
  }

  /**
   * What an operator must know of the standby at {@code endpoints}.
   *
   * @param first the reservation of its shard 0
   */
  public Finding with(String endpoints, ReservationResponse first) {
    String standby = "the standby at " + endpoints;
    if (ClusterRole.of(first) == ClusterRole.PRIMARY
        && first.getLineage().getPredecessorsList().contains(cluster)) {
      return Finding.of(
          Weight.PROMOTED,
          standby
              + " has been PROMOTED, and takes writes; recover nothing here while applications can reach this cluster");
    }
    Optional<StandbyState> found =
        ReservedStatus.of(first, Instant.EPOCH)
            .flatMap(ReservedStatus::standby)
            .filter(state -> state.getPrimary().equals(cluster));
    if (found.isEmpty()) {
      return Finding.of(
          Weight.UNKNOWN,
          "the cluster at "
              + endpoints
              + " is not a standby of this one; if it has been promoted, recover nothing here"
              + " while applications can reach this cluster");
    }
    StandbyState state = found.get();
    if (state.getToken().isEmpty()) {
      return Finding.of(
          Weight.NOTHING, standby + " is in the middle of a full copy, so it cannot take over");
    }
    String reached = standby + " has reached " + Instant.ofEpochMilli(state.getCutMs());
    String dryRun = "flotilla ctl promote --dry-run --endpoints " + endpoints;
    if (counters.length == 0) {
      return Finding.of(
          Weight.UNKNOWN,
          reached + ", and may be ahead of the surviving replicas",
          "no node has a map to compare them by; see " + dryRun);
    }
    long[] its = WatchToken.parse(state.getToken()).positions(cluster, 0, counters.length);
    long onlyThere = surplus(its, counters);
    long onlyHere = surplus(counters, its);
    List<String> lines = new ArrayList<>(List.of(reached));
    lines.add(
        "a recovery would lose "
            + (unapplied > 0 && onlyThere > 0 ? "up to " : "")
            + count(onlyThere)
            + " that the standby has; its promotion would lose "
            + count(onlyHere)
            + " that the surviving replicas have");
    if (survived.cardinality() < counters.length) {
      lines.add(
          (counters.length - survived.cardinality())
              + " shards have no open replica here, so all their changes count as lost");
    }
    if (unapplied > 0) {
      lines.add(
          "a recovery would also keep "
              + unapplied
              + " log entries that are not applied, and so not counted");
    }
    Weight weight = onlyThere > 0 ? Weight.AHEAD : Weight.NOTHING;
    return new Finding(lines, weight, onlyThere, Optional.of(advice(onlyThere, onlyHere, dryRun)));
  }

  private String advice(long onlyThere, long onlyHere, String dryRun) {
    if (onlyThere == 0) {
      return "RECOVER this cluster, which keeps all that the standby has";
    }
    if (onlyThere > onlyHere && onlyThere - onlyHere > unapplied) {
      return "PROMOTE the standby instead, which keeps more; begin with: " + dryRun;
    }
    return "a recovery may keep more changes, but can leave transactions partly applied, which"
        + " a promotion does not; see "
        + dryRun;
  }

  /** A restore or a promotion raises the counters by far more than any number of changes. */
  private static String count(long changes) {
    return changes >= Epochs.CHANGES / 2
        ? "an unknown number of changes"
        : Plural.of(changes, "change");
  }

  private static long surplus(long[] of, long[] over) {
    return IntStream.range(0, of.length)
        .mapToLong(shard -> Math.max(0, of[shard] - over[shard]))
        .reduce(0, LongMath::saturatedAdd);
  }

  /** A replica without a leader does not know how much of its log is committed. */
  private static long unapplied(List<ReplicaStatus> replicas) {
    long entries = 0;
    for (List<ReplicaStatus> group :
        replicas.stream().collect(Collectors.groupingBy(ReplicaStatus::getGid)).values()) {
      if (group.stream().noneMatch(ReplicaStatus::getLeader)) {
        entries +=
            Math.max(
                0,
                highest(group, ReplicaStatus::getLastIndex)
                    - highest(group, ReplicaStatus::getAppliedIndex));
      }
    }
    return entries;
  }

  private static long highest(List<ReplicaStatus> group, ToLongFunction<ReplicaStatus> index) {
    return group.stream().mapToLong(index).max().orElseThrow();
  }
}
