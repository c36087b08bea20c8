package io.flotilla.bench.load;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What one benchmark has found.
 *
 * @param trials at least one; those of the search are among them
 * @param changes one for each trial, or none without a baseline
 */
public record Findings(
    List<Trial> trials, Optional<RateSearch> search, List<Baseline.Change> changes) {
  public List<LoadReport> reports() {
    return trials.stream().map(Trial::report).toList();
  }

  /** The trials as text, ending in a line break. */
  public String table() {
    String note = "the first row is a closed loop, which hides stalls and so does not count\n";
    return LoadReport.table(reports()) + (search.isPresent() ? note : "");
  }

  /** The lines that answer what the user has asked. */
  public List<String> answers() {
    return Stream.concat(
            search.stream().map(RateSearch::answer), changes.stream().map(Baseline.Change::answer))
        .toList();
  }

  public List<String> warnings() {
    return Stream.concat(
            trials.stream().map(Trial::warnings), changes.stream().map(Baseline.Change::warnings))
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /** Why the measurement is not valid; empty if no operation failed. */
  public Optional<String> problem() {
    Stream<LoadReport> steps = trials.stream().flatMap(trial -> trial.warmUp().steps().stream());
    return LoadReport.problem(Stream.concat(steps, reports().stream()).toList());
  }
}
