import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pitest.classinfo.ClassName;
import org.pitest.classpath.ClassloaderByteArraySource;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.mutationtest.engine.gregor.GregorMutater;
import org.pitest.mutationtest.engine.gregor.config.Mutator;

/** Draws mutants with PIT's default operators from the packages in which a fault loses data. */
final class Sample {
  private static final Pattern CHOSEN =
      Pattern.compile(
          "io/flotilla/(shardkv/(rules|cut|watch|history|expiry)|copies/mirror"
              + "|client/(cut|watch|feed|coordination))/.*\\.class");

  /** Static initializers run once in a process, so JaCoCo cannot tell which tests need them. */
  private static final List<String> SPARED_METHODS =
      List.of("<clinit>", "toString", "hashCode", "equals");

  /** Removing an assertion, a metric or a line of the log changes no result. */
  private static final Pattern SPARED_CALLS = Pattern.compile("call to .*/(Check|Meter|Logger)::");

  private static final Pattern CONSTANT_RESULT =
      Pattern.compile(" *return (true|false|0|Optional.empty)(\\(\\))?;");

  private static final GregorMutater PIT =
      new GregorMutater(
          ClassloaderByteArraySource.fromContext(),
          method -> !SPARED_METHODS.contains(method.getName()),
          Mutator.newDefaults());

  /** One change of the class file {@code original}. */
  record Mutant(Path original, MutationDetails change) {
    /** Writes the changed class below {@code folder}. */
    void write(Path folder) throws IOException {
      Path file = folder.resolve(change.getClassName().asInternalName() + ".class");
      Files.createDirectories(file.getParent());
      Files.write(file, PIT.getMutation(change.getId()).getBytes());
    }

    String type() {
      return change.getFilename().replace(".java", "");
    }

    /** The place in the sample. It depends on no other mutant, so a sample outlives most edits. */
    private long rank() {
      return Hashing.sha256()
          .hashString(change.getId().toString(), StandardCharsets.UTF_8)
          .asLong();
    }

    @Override
    public String toString() {
      return type() + ":" + change.getLineNumber() + " " + change.getDescription();
    }
  }

  private Sample() {}

  /** All mutants, in an order in which every beginning is a uniform sample. */
  static List<Mutant> shuffled(Path root) throws IOException {
    List<Mutant> all = new ArrayList<>();
    for (String module : Mark.MODULES) {
      Path classes = root.resolve(module).resolve("target/classes");
      try (Stream<Path> files = Files.walk(classes)) {
        for (Path file : files.toList()) {
          if (CHOSEN.matcher(classes.relativize(file).toString()).matches()) {
            all.addAll(mutantsOf(root.resolve(module), classes.relativize(file)));
          }
        }
      }
    }
    all.sort(Comparator.comparingLong(Mutant::rank));
    return all;
  }

  private static List<Mutant> mutantsOf(Path module, Path file) throws IOException {
    List<Mutant> found = new ArrayList<>();
    for (MutationDetails change :
        PIT.findMutations(ClassName.fromString(file.toString().replace(".class", "")))) {
      Path source =
          module.resolve("src/main/java").resolve(file.resolveSibling(change.getFilename()));
      String line = Files.readAllLines(source).get(change.getLineNumber() - 1);
      if (!SPARED_CALLS.matcher(change.getDescription()).find() && !isSame(change, line)) {
        found.add(new Mutant(module.resolve("target/classes").resolve(file), change));
      }
    }
    return found;
  }

  /** Whether it replaces a constant with itself. */
  private static boolean isSame(MutationDetails change, String line) {
    Matcher constant = CONSTANT_RESULT.matcher(line);
    return constant.matches() && change.getDescription().contains("with " + constant.group(1));
  }
}
