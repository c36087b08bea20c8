package io.flotilla.bench.drill.history;

import io.flotilla.sim.history.HistoryLine;
import io.flotilla.sim.history.HistoryReader;
import io.flotilla.sim.history.check.CheckBudget;
import io.flotilla.sim.history.check.LinearizabilityChecker;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Checks a recorded history for linearizability. */
public final class HistoryCheck {
  private HistoryCheck() {}

  /**
   * Checks the history in {@code source}, which the caller closes.
   *
   * @throws IOException if it cannot be read or a line is malformed; the message has the line
   *     number
   */
  public static Judgement check(InputStream source) throws IOException {
    return check(source, CheckBudget.DEFAULT);
  }

  static Judgement check(Path file, CheckBudget budget) throws IOException {
    try (InputStream source = Files.newInputStream(file)) {
      return check(source, budget);
    }
  }

  private static Judgement check(InputStream source, CheckBudget budget) throws IOException {
    return Judgement.of(LinearizabilityChecker.check(new HistoryReader(source), budget));
  }

  /** Hands every line of {@code file} to {@code consumer}. */
  public static void read(Path file, Consumer<HistoryLine> consumer) throws IOException {
    try (InputStream source = Files.newInputStream(file)) {
      new HistoryReader(source).forEach(consumer);
    }
  }
}
