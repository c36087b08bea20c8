package io.flotilla.bench.measure;

import io.flotilla.bench.fleet.FleetReport;
import io.flotilla.bench.stats.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options of the command that the parts depend on. */
final class Options {
  private static final int LONGER_MAX = 100;
  private static final int GIGABYTES_MAX = 1_000;
  private static final int KEYS_MIN = 10_000;
  private static final int KEYS_MAX = 50_000_000;

  @Option(
      names = "--longer",
      paramLabel = "N",
      description = "Give warm-ups and comparisons N times their time (default ${DEFAULT-VALUE}).")
  int longer = 1;

  @Option(
      names = "--previous",
      paramLabel = "DIR",
      description =
          "Another release, unpacked or checked out, for the parts start, millions, bulk and jmh.")
  Optional<Path> previous = Optional.empty();

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Keys of the parts millions and bulk (default ${DEFAULT-VALUE}).")
  int keys = 2_000_000;

  @Option(
      names = "--benchmarks",
      paramLabel = "REGEX",
      description = "Only these benchmarks of the part jmh, such as 'Store|Cluster.*put'.")
  Optional<Pattern> benchmarks = Optional.empty();

  @Option(
      names = "--max-regression",
      paramLabel = "PERCENT",
      description = "How much speed a benchmark of jmh --previous may lose (default 10).")
  Optional<Double> maxRegression = Optional.empty();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes of the part fleet (default ${DEFAULT-VALUE}).")
  int nodes = 100;

  @Option(
      names = "--gigabytes",
      paramLabel = "N",
      description = "Data of the part large (default ${DEFAULT-VALUE}).")
  double gigabytes = 5;

  @Option(names = "--smoke", description = "Only try the parts. The figures mean nothing.")
  boolean isSmoke;

  /** Throws an {@link IllegalArgumentException} that names a wrong option. */
  void check() {
    require(1 <= longer && longer <= LONGER_MAX, "--longer must be 1 to " + LONGER_MAX);
    require(
        0 < gigabytes && gigabytes <= GIGABYTES_MAX,
        "--gigabytes must be above 0, at most " + GIGABYTES_MAX);
    require(KEYS_MIN <= keys && keys <= KEYS_MAX, "--keys must be " + KEYS_MIN + " to " + KEYS_MAX);
    FleetReport.checkSize(nodes);
    previous.filter(place -> !Files.isRegularFile(place)).ifPresent(Release::in);
  }

  /** The same for the options of the part jmh. */
  void checkJmh(boolean isChosen) {
    require(isChosen || benchmarks.isEmpty(), "--benchmarks needs the part jmh");
    require(
        (isChosen && previous.isPresent()) || maxRegression.isEmpty(),
        "--max-regression needs the part jmh and --previous");
    require(0 < percent() && percent() < 100, "--max-regression must be above 0 and below 100");
    require(
        !JmhPart.chosen(this).isEmpty(),
        "--benchmarks matches none of "
            + JmhPart.ROWS.stream().map(JmhPart.Row::benchmark).toList());
    previous.ifPresent(isChosen ? JmhJar::at : Release::in);
  }

  double percent() {
    return maxRegression.orElse(Verdict.PERCENT_DEFAULT);
  }

  /** Neither a comparison nor a selection may replace the manual's table. */
  boolean isWholeJmhTable() {
    return previous.isEmpty() && benchmarks.isEmpty();
  }

  /** Those that differ from their defaults, as the line below a table names them. */
  String changed() {
    Options usual = new Options();
    return (longer == usual.longer ? "" : " --longer " + longer)
        + (previous.isEmpty() ? "" : " --previous DIR")
        + (keys == usual.keys ? "" : " --keys " + keys)
        + (nodes == usual.nodes ? "" : " --nodes " + nodes)
        + (gigabytes == usual.gigabytes ? "" : " --gigabytes " + gigabytes)
        + benchmarks.map(names -> " --benchmarks '" + names + "'").orElse("")
        + maxRegression.map(percent -> " --max-regression " + percent).orElse("")
        + (isSmoke ? " --smoke" : "");
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
