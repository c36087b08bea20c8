import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jacoco.core.analysis.CoverageNodeImpl;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ICoverageNode;
import org.jacoco.core.analysis.ISourceFileCoverage;

/** Reports the branches of the product that the seeds never take. */
final class Branches {
  private static final Path LIST = Path.of("target/unseen-branches.txt");
  private static final String ALL = "all";

  private Branches() {}

  /** Prints a table by package, and writes the lines to {@link #LIST}. */
  static void report(Path root, List<Reach> seeds, List<Reach> tests) throws IOException {
    List<Path> classes =
        Mark.MODULES.stream()
            .map(module -> root.resolve(module).resolve("target/classes"))
            .toList();
    List<ISourceFileCoverage> bySeeds = handwritten(seeds, classes);
    List<ISourceFileCoverage> byAll =
        handwritten(Stream.concat(seeds.stream(), tests.stream()).toList(), classes);
    TreeMap<String, CoverageNodeImpl> packages = new TreeMap<>();
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < bySeeds.size(); i++) {
      ISourceFileCoverage file = bySeeds.get(i);
      for (String name : List.of(file.getPackageName(), ALL)) {
        packages
            .computeIfAbsent(
                name, key -> new CoverageNodeImpl(ICoverageNode.ElementType.GROUP, key))
            .increment(file);
      }
      lines.addAll(missed(file, byAll.get(i)));
    }
    packages.values().forEach(Branches::print);
    Files.createDirectories(LIST.getParent());
    Files.write(LIST, lines);
    System.out.println("The lines with these branches are in " + LIST + ".");
  }

  /** The files without the generated messages, in the order of their names. */
  private static List<ISourceFileCoverage> handwritten(List<Reach> reached, List<Path> classes)
      throws IOException {
    return Reach.coverage(reached, classes).getSourceFiles().stream()
        .filter(file -> !file.getPackageName().endsWith("/v1"))
        .sorted(Comparator.comparing(Branches::nameOf))
        .toList();
  }

  private static List<String> missed(ISourceFileCoverage bySeeds, ISourceFileCoverage byAll) {
    List<String> lines = new ArrayList<>();
    for (int line = bySeeds.getFirstLine(); line <= bySeeds.getLastLine(); line++) {
      if (bySeeds.getLine(line).getBranchCounter().getMissedCount() > 0) {
        boolean isTested = byAll.getLine(line).getBranchCounter().getMissedCount() == 0;
        lines.add(nameOf(bySeeds) + ":" + line + (isTested ? " no seed" : " no seed or test"));
      }
    }
    return lines;
  }

  private static String nameOf(ISourceFileCoverage file) {
    return file.getPackageName() + "/" + file.getName();
  }

  private static void print(ICoverageNode node) {
    ICounter branches = node.getBranchCounter();
    if (branches.getTotalCount() > 0) {
      System.out.printf(
          Locale.ROOT,
          "%s: the seeds take %d of %d branches (%.0f %%)%n",
          node.getName(),
          branches.getCoveredCount(),
          branches.getTotalCount(),
          100 * branches.getCoveredRatio());
    }
  }
}
