package io.flotilla.bench.drill.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.history.FaultLine;
import io.flotilla.sim.history.HistoryLine;
import io.flotilla.sim.history.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HistoryFileTest {
  private static final Operation PUT = Operation.put("a", "k", "a.1", 1).done(2);

  @TempDir Path directory;

  @Test
  void flushedLinesAreReadableBeforeClose() throws IOException {
    Path path = directory.resolve("history.jsonl");
    try (HistoryFile file = new HistoryFile(path)) {
      file.write(PUT);
      file.flush();
      assertThat(lines(path)).containsExactly(PUT);
      file.write(PUT);
      file.flush();
      assertThat(lines(path)).containsExactly(PUT, PUT);
      assertThat(file.refusal()).isEmpty();
    }
  }

  @Test
  void faultIsWrittenOnceWhetherOrNotItEnded() throws IOException {
    Path path = directory.resolve("history.jsonl");
    FaultLine healed = new FaultLine("cut", 1, OptionalLong.empty());
    FaultLine lasting = new FaultLine("kill", 2, OptionalLong.empty());
    try (HistoryFile file = new HistoryFile(path)) {
      file.begin(healed);
      file.begin(lasting);
      file.end(healed, 3);
      file.flush();
      file.end(lasting, 4);
      file.flush();
    }
    assertThat(lines(path)).containsExactly(new FaultLine("cut", 1, OptionalLong.of(3)), lasting);
  }

  private static List<HistoryLine> lines(Path path) throws IOException {
    List<HistoryLine> lines = new ArrayList<>();
    HistoryCheck.read(path, lines::add);
    return lines;
  }
}
