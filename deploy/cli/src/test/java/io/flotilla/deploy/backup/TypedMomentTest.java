package io.flotilla.deploy.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.deploy.command.Shell;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedMomentTest {
  private static final String BERLIN = "Europe/Berlin";

  private final Screen screen = new Screen();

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
    assertThat(TypedMoment.parse(text, in(BERLIN)).time()).isEqualTo("2030-01-31T13:05:00Z");
  }

  @Test
  void timeWithoutAZoneIsSpelledOutOrRefusedIfTheClocksChanged() {
    TypedMoment.parse("2030-07-01 12:00", in(BERLIN));

    assertThat(screen.text()).contains("Europe/Berlin is 2030-07-01T10:00:00Z");
    assertThatThrownBy(() -> TypedMoment.parse("2030-10-27 02:30", in(BERLIN)))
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
    assertThatThrownBy(() -> TypedMoment.parse(text, in(BERLIN)))
        .hasMessageContaining("is not a time");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GMT+2", "UTC-2", "+02:00", "PST", "CET-1CEST,M3.5.0,M10.5.0/3"})
  void zoneThatProgramsReadDifferentlyNeedsAnOffsetInTheTime(String zone) {
    assertThatThrownBy(() -> TypedMoment.parse("2030-01-31 14:05", in(zone)))
        .hasMessageContaining("TZ=" + zone);
    assertThat(TypedMoment.parse("2030-01-31 14:05Z", in(zone)).time())
        .isEqualTo("2030-01-31T14:05:00Z");
  }

  @ParameterizedTest
  @CsvSource({"Etc/GMT+2,16", ":Europe/Berlin,13", "UTC,14", "'',14"})
  void namedZoneIsReadAsDateReadsIt(String zone, String hour) {
    assertThat(TypedMoment.parse("2030-01-31 14:05", in(zone)).time())
        .isEqualTo("2030-01-31T" + hour + ":05:00Z");
  }

  private Shell in(String zone) {
    Shell plain = screen.shell;
    return new Shell(plain.in(), plain.out(), plain.err(), Map.of("TZ", zone), false);
  }

  private static final class Screen {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream stream = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    final Shell shell = new Shell(InputStream.nullInputStream(), stream, stream, Map.of(), false);

    String text() {
      return bytes.toString(StandardCharsets.UTF_8);
    }
  }
}
