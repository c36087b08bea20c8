import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the manual and every file that it links to, so that no link in a package is dead. A
 * package gets a README of its own, because that of the checkout is about building. Arguments: the
 * checkout, and the folder to fill.
 */
final class Manual {
  private static final Pattern RELATIVE_LINK = Pattern.compile("]\\(([^):#\\s]+)[)#]");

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
    manual.addReadme();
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

  /** Its links lead to the root of the checkout, which is where the copy lies in a package. */
  private void addReadme() throws IOException {
    Path readme = root.resolve("deploy/packaging/doc/README.md");
    Files.createDirectories(target);
    Files.writeString(
        target.resolve("README.md"), Files.readString(readme).replace("](../../../", "]("));
    addLinks(readme);
  }

  private void add(Path source) throws IOException {
    Path copy = target.resolve(root.relativize(source));
    if (Files.isDirectory(source)) {
      for (Path each : children(source)) {
        if (!each.endsWith("target")) {
          add(each);
        }
      }
    } else if (!Files.exists(copy)) {
      Files.createDirectories(copy.getParent());
      Files.copy(source, copy);
      if (source.toString().endsWith(".md")) {
        addLinks(source);
      }
    }
  }

  private void addLinks(Path page) throws IOException {
    for (Matcher link = RELATIVE_LINK.matcher(Files.readString(page)); link.find(); ) {
      Path linked = page.resolveSibling(link.group(1)).normalize();
      if (!linked.startsWith(root) || !Files.exists(linked)) {
        System.err.println("[ERROR] " + page + " links to " + link.group(1) + ", which is missing");
        System.exit(1);
      }
      add(linked);
    }
  }

  private static List<Path> children(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.toList();
    }
  }
}
