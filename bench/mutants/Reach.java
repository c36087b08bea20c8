import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jacoco.agent.rt.RT;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.tools.ExecFileLoader;

/**
 * What one test class or seed has executed, as JaCoCo has recorded it.
 *
 * @param killer its argument for {@link Killers}
 * @param nanos how long it took
 */
record Reach(String killer, long nanos, Path recording) {
  /** Runs the killers without a mutant, and returns what they reach, the quickest first. */
  static List<Reach> measure(TestRuns runs, String module, List<String> killers)
      throws IOException, InterruptedException {
    Path folder = runs.newMutant();
    String agent =
        Stream.of(runs.classPath().split(File.pathSeparator))
            .filter(jar -> jar.contains("org.jacoco.agent-"))
            .findFirst()
            .orElseThrow();
    List<String> arguments = new ArrayList<>();
    arguments.add("-javaagent:" + agent + "=output=none,includes=io.flotilla.*");
    arguments.addAll(List.of("-cp", runs.classPath(), "Reach", folder.toString()));
    arguments.addAll(killers);
    Optional<TestRuns.Red> red = runs.java(module, arguments, Double.MAX_VALUE);
    List<Reach> found;
    try (Stream<Path> files = Files.list(folder)) {
      found = files.map(Reach::read).sorted(Comparator.comparingLong(Reach::nanos)).toList();
    }
    if (found.size() < killers.size()) {
      red.ifPresent(failure -> failure.print("no mutant"));
      System.out.println("ERROR: " + killers.get(found.size()) + " fails without a mutant");
      System.exit(2);
    }
    return found;
  }

  /** The process below JaCoCo's agent. Arguments: a folder for the recordings, and the killers. */
  public static void main(String[] arguments) throws IOException, ClassNotFoundException {
    for (String killer : List.of(arguments).subList(1, arguments.length)) {
      long begun = System.nanoTime();
      Killers.main(new String[] {killer});
      Path recording = Path.of(arguments[0], killer + " " + (System.nanoTime() - begun));
      Files.write(recording, RT.getAgent().getExecutionData(/* reset= */ true));
    }
    System.exit(0);
  }

  private static Reach read(Path recording) {
    String[] name = recording.getFileName().toString().split(" ");
    return new Reach(name[0], Long.parseLong(name[1]), recording);
  }

  /** What {@code all} have executed together of these class files or folders. */
  static CoverageBuilder coverage(List<Reach> all, List<Path> classes) throws IOException {
    ExecFileLoader executed = new ExecFileLoader();
    for (Reach each : all) {
      executed.load(each.recording().toFile());
    }
    CoverageBuilder coverage = new CoverageBuilder();
    Analyzer analyzer = new Analyzer(executed.getExecutionDataStore(), coverage);
    for (Path each : classes) {
      analyzer.analyzeAll(each.toFile());
    }
    return coverage;
  }

  boolean isSeed() {
    return Character.isDigit(killer.charAt(0));
  }
}
