package io.flotilla.deploy.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The packages are laid out as ARCHITECTURE.md and CONTRIBUTING.md say. */
final class PackageLayoutTest {
  private static final String ROOT = "/java/io/flotilla/";
  private static final String IMPORT =
      "(?m)^import (?:static )?io\\.flotilla\\.([a-z0-9.]+)\\.[A-Z]";

  /**
   * The only cycle, which released API forces. The package {@code client} holds both the entry
   * points, such as {@code FlotillaClient}, and the values, such as {@code FlotillaException}. The
   * entry points use these subpackages, and these use the values. import-control.xml says which
   * classes each may import.
   */
  private static final List<String> PARTS_OF_CLIENT =
      List.of(
          "admin",
          "atomically",
          "blocking",
          "bulk",
          "call",
          "cluster",
          "coordination",
          "core",
          "cut",
          "delivery",
          "feed",
          "handoff",
          "intake",
          "map",
          "request",
          "reserve",
          "restart",
          "scan",
          "transaction",
          "view",
          "watch");

  private final List<String> sources = files("/src/main" + ROOT, ".java");
  private final List<String> packages = packagesOf(sources);

  @Test
  void dependenciesRunOneWay() {
    MutableGraph<String> uses = GraphBuilder.directed().build();
    for (String source : sources) {
      Page.matches(IMPORT, Checkout.FILES.get(source)).stream()
          .map(name -> name.replace('.', '/'))
          .filter(used -> !used.equals(packageOf(source)))
          .forEach(used -> uses.putEdge(packageOf(source), used));
    }
    for (String part : PARTS_OF_CLIENT) {
      assertThat(uses.removeEdge("client/" + part, "client")).as(part).isTrue();
    }

    assertThat(uses.edges())
        .as("imports that are part of a cycle")
        .filteredOn(edge -> Graphs.reachableNodes(uses, edge.target()).contains(edge.source()))
        .isEmpty();
  }

  @Test
  void everyPackageSaysWhatItIsFor() {
    List<String> described = packagesOf(files("/src/main" + ROOT, "/package-info.java"));

    assertThat(packages).filteredOn(name -> !described.contains(name)).isEmpty();
  }

  @Test
  void thePackageOfATestEndsWithThatOfItsSubject() {
    assertThat(packagesOf(files("/src/test" + ROOT, "Test.java")))
        .isNotEmpty()
        .filteredOn(test -> packages.stream().noneMatch(name -> ("/" + test).endsWith("/" + name)))
        .as("only these test something else than one package")
        .containsExactlyInAnyOrder(
            "deploy/compat",
            "deploy/docs",
            "deploy/packaging",
            "deploy/residents",
            "raft/example",
            "recipes");
  }

  private static List<String> files(String folder, String end) {
    return Checkout.FILES.keySet().stream()
        .filter(path -> path.contains(folder) && path.endsWith(end))
        .toList();
  }

  private static List<String> packagesOf(List<String> files) {
    return files.stream().map(PackageLayoutTest::packageOf).distinct().toList();
  }

  private static String packageOf(String file) {
    return file.substring(file.indexOf(ROOT) + ROOT.length(), file.lastIndexOf('/'));
  }
}
