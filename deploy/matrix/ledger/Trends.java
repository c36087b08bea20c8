import io.flotilla.bench.drill.report.Trend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Judges the soak's measurements by the rule of {@code flotilla drill soak}. */
final class Trends {
  private Trends() {}

  /** A line of the file has an instance, its heap in KiB, threads, open files and disk in KiB. */
  public static void main(String[] arguments) throws IOException {
    List<String> lines = Files.readAllLines(Path.of(arguments[0]));
    boolean isLevel = true;
    for (Trend trend :
        List.of(
            new Trend("Heap", "MiB", 2, column(lines, 1, 1024)),
            new Trend("Threads", "threads", 2, column(lines, 2, 1)),
            new Trend("Descriptors", "open files", 4, column(lines, 3, 1)),
            new Trend("Disk", "MiB", 8, column(lines, 4, 1024)))) {
      trend
          .nodes()
          .forEach((node, values) ->
              System.out.printf(
                  "ledger: %s of instance %d, in %s: %s%n",
                  trend.name(), node, trend.unit(), values.stream().map(Math::round).toList()));
      trend.leaks().forEach(System.err::println);
      isLevel &= trend.canBeJudged() && trend.leaks().isEmpty();
    }
    System.exit(isLevel ? 0 : 1);
  }

  private static SortedMap<Integer, List<Double>> column(List<String> lines, int index, int unit) {
    SortedMap<Integer, List<Double>> nodes = new TreeMap<>();
    for (String line : lines) {
      String[] words = line.split(" ");
      nodes
          .computeIfAbsent(Integer.parseInt(words[0]), node -> new ArrayList<>())
          .add(Double.parseDouble(words[index]) / unit);
    }
    return nodes;
  }
}
