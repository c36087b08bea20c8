package io.flotilla.deploy.ctl.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What {@code ctl upgrade} says of releases that share a feature level. */
final class ReleasesTest {
  @Test
  void differentReleasesAreAnUpgradeUnderWay() {
    Releases mixed =
        new Releases(new TreeMap<>(Map.of(1, "0.9.0", 2, "0.10.0", 3, "0.10.0")), List.of());

    assertThat(mixed.verdict(7)).endsWith("but its nodes run different releases");
    assertThat(mixed.lines())
        .containsExactly("release 0.9.0 runs on nodes [1]", "release 0.10.0 runs on nodes [2, 3]");
    assertThat(mixed.warning()).isEmpty();
    assertThat(mixed.doubts()).isEqualTo(mixed.lines());
  }

  @Test
  void silentNodeIsNamedAsUnchecked() {
    Releases same = new Releases(new TreeMap<>(Map.of(1, "0.9.0", 2, "0.9.0")), List.of(3));

    assertThat(same.verdict(7)).endsWith("no upgrade is under way");
    assertThat(same.lines()).isEmpty();
    assertThat(same.warning()).get().asString().startsWith("nodes [3] do not respond");
  }
}
