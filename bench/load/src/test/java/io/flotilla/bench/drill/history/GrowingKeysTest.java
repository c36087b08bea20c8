package io.flotilla.bench.drill.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class GrowingKeysTest {
  private final GrowingKeys keys = new GrowingKeys();

  @Test
  void noKeyGrowsForEver() {
    TreeMap<String, Integer> appends = new TreeMap<>();
    for (int i = 0; i < 10_000; i++) {
      appends.merge(keys.grown("busy"), 1, Integer::sum);
    }
    assertThat(appends.values()).allMatch(count -> count <= 256);
    assertThat(appends).containsKey("busy").containsKey(keys.current("busy"));
  }

  @Test
  void everyKeyThatWasWrittenIsKnown() {
    TreeSet<String> written = new TreeSet<>();
    for (int i = 0; i < 1_000; i++) {
      written.add(keys.grown("busy"));
    }
    written.remove("busy");
    assertThat(keys.followers()).containsAll(written);
  }

  @Test
  void aReadGoesWhereTheLastAppendWent() {
    assertThat(keys.current("quiet")).isEqualTo("quiet");
    for (int i = 0; i < 255; i++) {
      keys.grown("busy");
    }
    assertThat(keys.current("busy")).isEqualTo("busy");
  }
}
