import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the manual for a package. A link leads to the file's place in the package, or becomes text
 * that names the file if only the repository has it. A package gets a README of its own, because
 * that of the checkout is about building. Arguments: the checkout, and the folder to fill.
 */
final class Manual {
  private static final Pattern RELATIVE_LINK =
      Pattern.compile("\\[([^\\[\\]]*)]\\(([^):#\\s]+)(#[^)]*)?\\)");

  private static final String README = "deploy/packaging/doc/README.md";
  private static final String LEDGER = "deploy/examples/ledger";
  private static final String RECIPES = "deploy/testkit/src/test/java/io/flotilla/recipes";

  /** Where a package has the folders and files of the checkout; see also tarball.xml. */
  private static final Map<String, String> PLACES =
      Map.ofEntries(
          Map.entry(README, "README.md"),
          Map.entry(LEDGER, "docs/examples/ledger"),
          Map.entry(RECIPES, "docs/examples/recipes"),
          Map.entry("common/client/src/main/protobuf", "proto"),
          Map.entry("deploy/helm/flotilla", "deploy/helm/flotilla"),
          Map.entry("deploy/k8s", "deploy/k8s"),
          Map.entry("deploy/monitoring", "deploy/monitoring"),
          Map.entry("docs", "docs"),
          Map.entry("CHANGELOG.md", "CHANGELOG.md"),
          Map.entry("LICENSE", "LICENSE"),
          Map.entry("SECURITY.md", "SECURITY.md"),
          Map.entry("THIRD-PARTY.md", "THIRD-PARTY.md"));

  /** These test the examples, or are left behind by those tests. */
  private static final List<String> LEFT_OUT =
      List.of("check", "flotilla.test.js", "RecipesTest.java", "target");

  private final Path root;
  private final Path target;

  private Manual(Path root, Path target) {
    this.root = root;
    this.target = target;
  }

  public static void main(String[] arguments) throws IOException {
    Manual manual =
        new Manual(Path.of(arguments[0]).toAbsolutePath().normalize(), Path.of(arguments[1]));
    manual.clear();
    manual.add(manual.root.resolve(README));
    manual.add(manual.root.resolve(LEDGER));
    manual.add(manual.root.resolve(RECIPES));
    for (Path each : children(manual.root)) {
      if (each.toString().endsWith(".md") || each.endsWith("docs")) {
        manual.add(each);
      }
    }
  }

  private void clear() throws IOException {
    Files.createDirectories(target);
    try (Stream<Path> old = Files.walk(target)) {
      for (Path each : old.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    }
  }

  private void add(Path source) throws IOException {
    Optional<Path> copy = placeOf(source);
    if (copy.isEmpty()) {
      return;
    }
    Files.createDirectories(copy.get().getParent());
    if (Files.isDirectory(source)) {
      for (Path each : children(source)) {
        add(each);
      }
    } else if (source.toString().endsWith(".md")) {
      Matcher links = RELATIVE_LINK.matcher(Files.readString(source));
      Files.writeString(
          copy.get(), links.replaceAll(link -> Matcher.quoteReplacement(rewrite(source, link))));
    } else {
      Files.copy(source, copy.get());
    }
  }

  private String rewrite(Path page, MatchResult link) {
    Path linked = page.resolveSibling(link.group(2)).normalize();
    if (!linked.startsWith(root) || !Files.exists(linked)) {
      System.err.println("[ERROR] " + page + " links to " + link.group(2) + ", which is missing");
      System.exit(1);
    }
    String text = link.group(1);
    Optional<Path> place = placeOf(linked);
    if (place.isEmpty()) {
      String path = "`" + slashed(root.relativize(linked)) + "`";
      return text + " (" + (text.equals(path) ? "" : path + " ") + "in the repository)";
    }
    Path way = placeOf(page).orElseThrow().getParent().relativize(place.get());
    return "[" + text + "](" + slashed(way) + (link.group(3) == null ? "" : link.group(3)) + ")";
  }

  private Optional<Path> placeOf(Path source) {
    Path path = root.relativize(source);
    return PLACES.keySet().stream()
        .filter(each -> path.startsWith(each) && LEFT_OUT.stream().noneMatch(path::endsWith))
        .findAny()
        .map(each -> target.resolve(PLACES.get(each)).resolve(Path.of(each).relativize(path)));
  }

  private static String slashed(Path path) {
    return path.toString().replace('\\', '/');
  }

  private static List<Path> children(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.toList();
    }
  }
}
