package io.flotilla.deploy.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.internal.v1.NodeHealth;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node remembers faults that are over. */
final class DamageWatchTest {
  private final Map<String, Long> counters = new TreeMap<>();
  private final DamageWatch watch = new DamageWatch(name -> counters.getOrDefault(name, 0L));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "flotilla_wal_damages_total",
        "flotilla_shard_checkpoints_damaged_total",
        "flotilla_controller_checkpoints_damaged_total"
      })
  void damageIsRecentForAnHourAfterTheLastOne(String counter) {
    assertThat(atMinute(0)).isEqualTo(NodeHealth.getDefaultInstance());
    counters.put(counter, 1L);
    assertThat(atMinute(1).getDamagedRecently()).isTrue();
    counters.put(counter, 2L);
    assertThat(atMinute(30).getDamagedRecently()).isTrue();
    assertThat(atMinute(89).getDamagedRecently()).isTrue();
    assertThat(atMinute(90)).isEqualTo(NodeHealth.newBuilder().setDamages(2).build());
  }

  @Test
  void aFailedReplicaIsNoDamageAndIsReportedForFiveMinutes() {
    counters.put("flotilla_shard_groups_not_opened_total", 1L);
    assertThat(atMinute(0)).isEqualTo(NodeHealth.newBuilder().setReplicasFailing(true).build());
    assertThat(atMinute(4).getReplicasFailing()).isTrue();
    assertThat(atMinute(5).getReplicasFailing()).isFalse();
  }

  private NodeHealth atMinute(int minute) {
    watch.sample(TimeUnit.MINUTES.toNanos(minute));
    return watch.addTo(NodeHealth.newBuilder()).build();
  }
}
