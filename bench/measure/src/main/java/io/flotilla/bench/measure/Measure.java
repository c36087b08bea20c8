package io.flotilla.bench.measure;

import io.flotilla.bench.fleet.FleetReport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command: it runs the parts in their order, and writes each part's tables when it ends. */
@Command(
    name = "bench/run",
    description = "Measure Flotilla on this Linux machine, and write the tables of the manual.",
    sortOptions = false,
    footer = "%nExit code: 0 everything was measured, 1 something failed, 2 the usage is wrong.")
public final class Measure implements Callable<Integer> {
  private static final int FAILED = 1;
  private static final int USAGE = 2;
  private static final int ROUNDS_MAX = 99;
  private static final int GIGABYTES_MAX = 1_000;

  @Parameters(paramLabel = "PART", description = "Default: all of ${COMPLETION-CANDIDATES}.")
  private List<Part> chosen = List.of();

  @Option(names = "--rounds", paramLabel = "N", description = "Turns of each load (default 3).")
  private int rounds = Lab.ROUNDS_DEFAULT;

  @Option(
      names = "--previous",
      paramLabel = "DIR",
      description =
          "The previous release, unpacked or checked out. Parts that need one build it from git.")
  private Optional<Path> previous = Optional.empty();

  @Option(names = "--nodes", paramLabel = "N", description = "Size of the fleet (default 30).")
  private int nodes = 30;

  @Option(
      names = "--gigabytes",
      paramLabel = "N",
      description = "Data of the part large (default 5).")
  private double gigabytes = LargePart.GIGABYTES_DEFAULT;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "Keys of the parts millions and bulk (default 3000000).")
  private int keys = MillionsPart.KEYS_DEFAULT;

  @Option(names = "--out", paramLabel = "DIR", description = "Write copies of the pages there.")
  private Optional<Path> out = Optional.empty();

  @Option(names = "--smoke", description = "Only try the parts, and leave the manual alone.")
  private boolean isSmoke;

  @Option(names = "--help", usageHelp = true, description = "Show this help.")
  boolean isHelp;

  private final Path root;

  Measure(Path root) {
    this.root = root;
  }

  public static void main(String[] arguments) {
    System.exit(new Measure(Path.of(System.getProperty("flotilla.root", "."))).run(arguments));
  }

  int run(String... arguments) {
    return new CommandLine(this)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setParameterExceptionHandler((wrong, given) -> fail(USAGE, wrong))
        .setExecutionExceptionHandler((failure, command, parsed) -> fail(FAILED, failure))
        .execute(arguments);
  }

  @Override
  public Integer call() throws Exception {
    Set<Part> parts = chosen.isEmpty() ? EnumSet.allOf(Part.class) : EnumSet.copyOf(chosen);
    try {
      check(parts);
    } catch (IllegalArgumentException wrong) {
      return fail(USAGE, wrong);
    }
    List<Part> failed = new ArrayList<>();
    try (Lab lab = new Lab(root, rounds, isSmoke, previous, nodes, gigabytes, keys)) {
      Manual manual = new Manual(root, out.orElse(isSmoke ? lab.work.resolve("smoke") : root));
      Runtime.getRuntime().addShutdownHook(new Thread(lab::close));
      for (Part part : parts) {
        if (!lab.isClosed() && !measure(part, lab, manual)) {
          failed.add(part);
        }
      }
      if (!failed.isEmpty() && !lab.isClosed()) {
        Text.say("bench/run: %s failed; the servers' logs are in %s", failed, lab.logs);
      } else if (lab.driver.hasGaps() && !lab.isClosed()) {
        Text.say("bench/run: some figures are missing; the servers' logs are in %s", lab.logs);
      }
      return failed.isEmpty() && !lab.driver.hasGaps() ? 0 : FAILED;
    }
  }

  private void check(Set<Part> parts) {
    if (rounds < 1 || rounds > ROUNDS_MAX) {
      throw new IllegalArgumentException("--rounds must be 1 to " + ROUNDS_MAX);
    }
    if (!(gigabytes > 0 && gigabytes <= GIGABYTES_MAX)) {
      throw new IllegalArgumentException("--gigabytes must be above 0, at most " + GIGABYTES_MAX);
    }
    if (keys < MillionsPart.KEYS_MIN || keys > MillionsPart.KEYS_MAX) {
      throw new IllegalArgumentException(
          "--keys must be " + MillionsPart.KEYS_MIN + " to " + MillionsPart.KEYS_MAX);
    }
    FleetReport.checkSize(nodes);
    previous.ifPresent(Release::in);
    if (out.isPresent() && !out.get().toFile().mkdirs() && !Files.isDirectory(out.get())) {
      throw new IllegalArgumentException("--out: cannot create the directory " + out.get());
    }
    parts.forEach(part -> part.programs().forEach(Peers::requireInstalled));
  }

  private static boolean measure(Part part, Lab lab, Manual manual) {
    long start = System.nanoTime();
    Text.say("== %s", part);
    try {
      Section section = lab.run(part);
      if (lab.isClosed()) {
        return false;
      }
      manual.write(section);
      Text.say("== %s took %d s", part, (System.nanoTime() - start) / 1_000_000_000);
      return true;
    } catch (Exception | LinkageError failure) {
      if (!lab.isClosed()) {
        Text.say("bench/run: %s failed: %s", part, Text.reason(failure));
      }
      return false;
    }
  }

  private static int fail(int exit, Exception failure) {
    Text.say("bench/run: %s", String.valueOf(failure.getMessage()));
    return exit;
  }
}
