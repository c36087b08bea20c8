package io.flotilla.deploy.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MomentTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  private final FakeCluster.Screen screen = new FakeCluster.Screen();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2030-01-31T13:05:00Z",
        "2030-01-31t13:05:00.000z",
        "2030-01-31 13:05 UTC",
        "2030-01-31T14:05:00+01:00",
        "2030-01-31 14:05:00,000000000+01:00",
        "2030-01-31 08:05:00 -0500",
        "2030-01-31 14:05:00+01",
        "20300131T130500Z",
        "2030-01-31 14:05"
      })
  void everydayFormsNameOneInstant(String text) {
    assertThat(Moment.parse(text, BERLIN, screen.shell).time()).isEqualTo("2030-01-31T13:05:00Z");
  }

  @Test
  void timeWithoutAZoneIsSpelledOutOrRefusedIfTheClocksChanged() {
    Moment.parse("2030-07-01 12:00", BERLIN, screen.shell);

    assertThat(screen.text()).contains("Europe/Berlin is 2030-07-01T10:00:00Z");
    assertThatThrownBy(() -> Moment.parse("2030-10-27 02:30", BERLIN, screen.shell))
        .hasMessageContaining("add an offset");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "yesterday",
        "2030-01-31",
        "14:05",
        "2030-02-30 10:00",
        "2030-01-31 10:00+25",
        "1896000000"
      })
  void otherTextIsRefused(String text) {
    assertThatThrownBy(() -> Moment.parse(text, BERLIN, screen.shell))
        .hasMessageContaining("is not a time");
  }
}
