package io.flotilla.deploy.monitor;

import io.flotilla.internal.v1.NodeHealth;
import java.time.Duration;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Remembers that the node has found damage, or that a replica has failed without damage. Both may
 * be over within a second, so a look at the replicas would miss them. Owned by the loop.
 */
final class DamageWatch {
  private final ToLongFunction<String> counters;
  private final Events damages =
      new Events(
          Duration.ofHours(1),
          List.of(
              "flotilla_wal_damages_total",
              "flotilla_shard_checkpoints_damaged_total",
              "flotilla_controller_checkpoints_damaged_total"));
  private final Events failures =
      new Events(Duration.ofMinutes(5), List.of("flotilla_shard_groups_not_opened_total"));

  /** The sum of some counters, and whether it has grown recently. */
  private final class Events {
    private final Duration memory;
    private final List<String> names;
    private long count;
    private long grownNanos;
    private boolean isRecent;

    Events(Duration memory, List<String> names) {
      this.memory = memory;
      this.names = names;
    }

    void sample(long nowNanos) {
      long total = names.stream().mapToLong(counters).sum();
      if (total > count) {
        count = total;
        grownNanos = nowNanos;
      }
      isRecent = count > 0 && nowNanos - grownNanos < memory.toNanos();
    }
  }

  DamageWatch(ToLongFunction<String> counters) {
    this.counters = counters;
  }

  void sample(long nowNanos) {
    damages.sample(nowNanos);
    failures.sample(nowNanos);
  }

  NodeHealth.Builder addTo(NodeHealth.Builder report) {
    return report
        .setDamages(damages.count)
        .setDamagedRecently(damages.isRecent)
        .setReplicasFailing(failures.isRecent);
  }
}
