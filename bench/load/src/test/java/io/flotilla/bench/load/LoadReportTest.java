package io.flotilla.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LoadReportTest {
  private static LoadReport report(double seconds, long missed, double serverMicros) {
    return new LoadReport(
        "put",
        64,
        seconds,
        123_456,
        220,
        900,
        1_800,
        25_000,
        3,
        1,
        missed,
        new ProcessorTime(5.25, serverMicros),
        LoadReport.Failures.NONE,
        0,
        List.of());
  }

  @Test
  void jsonIsOneLineWithTheDocumentedFields() {
    assertThat(report(10, 7, 0).json().toString())
        .isEqualTo(
            "{\"workload\":\"put\",\"concurrency\":64,\"seconds\":10,\"ops\":123456,"
                + "\"ops_s\":12345.6,\"p50_us\":220,\"p99_us\":900,\"p999_us\":1800,"
                + "\"max_us\":25000,\"errors\":3,\"unknown\":1,"
                + "\"client_cpu_us_op\":5.3}");
    assertThat(report(0.5, 0, 20).json().toString())
        .contains("\"seconds\":0.5,")
        .contains("\"ops_s\":246912.0,")
        .endsWith("\"server_cpu_us_op\":20.0}");
  }

  @Test
  void tableHasARowPerLoadAndWarnsOfMissedStarts() {
    assertThat(LoadReport.table(List.of(report(10, 0, 0))).lines()).hasSize(2);
    assertThat(LoadReport.table(List.of(report(10, 0, 0), report(10, 7, 0))).lines())
        .hasSize(4)
        .last()
        .asString()
        .contains("7 scheduled operations were never started");
  }
}
