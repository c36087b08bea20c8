package io.flotilla.deploy.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The project's text files, without build output. */
final class Checkout {
  static final Path ROOT = Path.of("../..");
  static final String FOLDERS = "\\.build|\\.ci|bench|common|deploy|docs|raft|shardctrler|shardkv";

  private static final Pattern INCLUDED =
      Pattern.compile("(" + FOLDERS + ")(/.*)?|(README|CONTRIBUTING|CHANGELOG)\\.md|pom\\.xml");
  private static final Pattern EXCLUDED = Pattern.compile(".*(/target|\\.png|\\.zip|\\.patch)");

  /** Contents by path, relative to the root. */
  static final SortedMap<String, String> FILES = read(ROOT);

  private Checkout() {}

  /** All but the changelog, which names what is gone. */
  static List<Page> pages() {
    return FILES.keySet().stream()
        .filter(path -> path.endsWith(".md") && !path.equals("CHANGELOG.md"))
        .map(Page::of)
        .toList();
  }

  /** The sources of all classes with this name, which may start with folders. */
  static Stream<String> sourcesOf(String type) {
    String end = "/" + type + ".java";
    return FILES.keySet().stream().filter(path -> path.endsWith(end)).map(FILES::get);
  }

  /** Whether a test exists, given as {@code Class} or {@code Class#method}. */
  static boolean hasTest(String test) {
    String[] parts = test.split("#", -1);
    return parts[0].endsWith("Test")
        && sourcesOf(parts[0])
            .anyMatch(source -> parts.length == 1 || source.contains("void " + parts[1] + "("));
  }

  private static SortedMap<String, String> read(Path folder) {
    SortedMap<String, String> files = new TreeMap<>();
    try (Stream<Path> children = Files.list(folder)) {
      for (Path child : children.toList()) {
        String path = ROOT.relativize(child).toString();
        if (!INCLUDED.matcher(path).matches() || EXCLUDED.matcher(path).matches()) {
          continue;
        }
        if (Files.isDirectory(child)) {
          files.putAll(read(child));
        } else {
          files.put(path, new String(Files.readAllBytes(child), UTF_8));
        }
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return files;
  }
}
