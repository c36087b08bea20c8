package io.flotilla.deploy.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.playground.SingleNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * This build offers the interfaces of the latest release, except those that the changelog removes.
 */
@Tag("process")
final class InterfaceSamplesTest {
  /** deploy/release copies these lists to deploy/samples/latest. */
  private static final Path OFFERED = Path.of("target/interfaces");

  @Test
  void everyListedInterfaceIsStillOffered(@TempDir Path temp) throws Exception {
    Map<String, SortedSet<String>> offered;
    try (SingleNode node = SingleNode.withRedis(temp)) {
      offered =
          Map.of(
              "java.txt",
              JavaApi.list(),
              "commands.txt",
              CommandApi.commands(),
              "settings.txt",
              CommandApi.settings(),
              "wire.txt",
              WireApi.list(node.endpoint()),
              "routes.txt",
              AdminApi.routes(node.admin()),
              "metrics.txt",
              AdminApi.metrics(Path.of("../..")));
    }
    Files.createDirectories(OFFERED);
    List<String> missing = new ArrayList<>();
    for (var list : offered.entrySet()) {
      Files.write(OFFERED.resolve(list.getKey()), list.getValue());
      Path promised = Path.of("../samples/latest", list.getKey());
      assertThat(promised).isNotEmptyFile();
      missing.addAll(JavaApi.missing(promised, list.getValue()));
    }
    assertThat(missing).as("offered by a release and not by this build").isEmpty();
  }
}
