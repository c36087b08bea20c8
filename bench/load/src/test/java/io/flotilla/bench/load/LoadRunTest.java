package io.flotilla.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class LoadRunTest {
  private static final double SECONDS = 0.05;

  private static LoadConfig config(Workload workload, double rate, Optional<Path> history) {
    return new LoadConfig(
        workload, 2, SECONDS, 0.01, rate, 500, 16, 32, history, Duration.ofSeconds(1), List.of());
  }

  private static LoadReport run(MemoryTarget target, LoadConfig config) throws Exception {
    return LoadRun.runOn(List.of(target), List.of(config), true, Progress.NONE).get(0);
  }

  @Test
  @Timeout(60)
  void loadsItsKeysThenMeasuresEveryWorkload() throws Exception {
    for (Workload workload : Workload.values()) {
      LoadReport report;
      do { // A busy machine may give a run no time at all.
        MemoryTarget target = new MemoryTarget();
        report = run(target, config(workload, 0, Optional.empty()));
        assertThat(target.rows()).isGreaterThanOrEqualTo(500);
        assertThat(report.errors() + report.unknown()).isZero();
      } while (report.ops() == 0);
    }
  }

  @Test
  void transactionsChooseTheirKeysByGroup() {
    MemoryTarget target = new MemoryTarget();
    SplittableRandom random = new SplittableRandom(1);
    for (Workload workload : List.of(Workload.TXN_LOCAL, Workload.TXN_CROSS)) {
      KeyPairs pairs = new KeyPairs(config(workload, 0, Optional.empty()), target);
      for (int draw = 0; draw < 2_000; draw++) {
        KeyPairs.Pair pair = pairs.next(random);
        assertThat(pair.first()).isNotEqualTo(pair.second());
        assertThat(
                target.groups().applyAsInt(pair.first())
                    == target.groups().applyAsInt(pair.second()))
            .isEqualTo(workload == Workload.TXN_LOCAL);
      }
    }
  }

  @Test
  void openLoopDoesNotExceedItsRate() throws Exception {
    LoadReport report = run(new MemoryTarget(), config(Workload.PUT, 2_000, Optional.empty()));
    assertThat(report.ops() + report.missed()).isLessThanOrEqualTo(121);
  }

  @Test
  void severalLoadsShareTheirKeys(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("history.jsonl");
    LoadConfig load = config(Workload.PUT, 1_000, Optional.of(file));
    assertThat(
            LoadRun.runOn(
                List.of(new MemoryTarget()), List.of(load, load, load), true, Progress.NONE))
        .hasSize(3);
    assertThat(Files.readString(file).split("\"op\":\"init\"", -1)).hasSize(1 + 500);
  }

  @Test
  @Timeout(60)
  void writesHistoryToTheGivenFile(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("history.jsonl");
    LoadReport report;
    do { // A busy machine may give a run no time at all.
      report = run(new MemoryTarget(), config(Workload.MIXED, 1_000, Optional.of(file)));
    } while (report.ops() == 0);
    assertThat(Files.readString(file)).contains("\"op\":\"init\"").contains("\"status\":\"ok\"");
  }
}
