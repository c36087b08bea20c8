package io.flotilla.shardkv.redis.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.Meter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MissingCommandsTest {
  private final Map<String, Long> counts = new TreeMap<>();
  private final List<String> log = new ArrayList<>();
  private final MissingCommands missing = new MissingCommands(new ByLabel(), log::add);

  @Test
  void eachNameIsCountedAndLoggedOnce() {
    List.of("hset", "config|set", "hset", "json.get").forEach(missing::count);
    assertThat(counts).isEqualTo(Map.of("hset", 2L, "config|set", 1L, "json.get", 1L));
    assertThat(log).hasSize(3);
    assertThat(log.get(1)).contains("'config set'");
  }

  @Test
  void aCallFromAScriptBlamesScriptsAndHidesNoCallOfAClient() {
    List.of("scan", "scan", "pfadd").forEach(missing::countInScript);
    missing.count("pfadd");

    assertThat(counts).isEqualTo(Map.of("scan", 2L, "pfadd", 2L));
    assertThat(log).hasSize(3);
    assertThat(log.get(0)).contains("script has called 'scan', which Flotilla's scripts lack;");
    assertThat(log.get(2)).contains("client has called 'pfadd', which Flotilla lacks;");
  }

  @Test
  void madeUpNamesAreBoundedAndDisplaceNoneOfRedis() {
    missing.count("two\nlines");
    for (int length = 1; length <= 100; length++) {
      missing.count("x".repeat(length));
    }
    missing.count("publish");
    assertThat(counts).hasSize(34).containsEntry("OTHER", 69L).containsEntry("publish", 1L);
    assertThat(log).hasSize(34).noneMatch(line -> line.contains("\n"));
  }

  private final class ByLabel implements Meter {
    @Override
    public void count(String name, String labelValue, long increment) {
      counts.merge(labelValue, increment, Long::sum);
    }

    @Override
    public void count(String name, long increment) {}

    @Override
    public void gauge(String name, double value) {}

    @Override
    public void observe(String name, double value) {}
  }
}
