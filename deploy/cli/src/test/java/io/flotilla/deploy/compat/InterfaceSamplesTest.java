package io.flotilla.deploy.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This build offers the interfaces of each format's sample, and those of the latest release. */
@Tag("process")
final class InterfaceSamplesTest {
  /** deploy/release copies these lists to deploy/samples/latest. */
  private static final Path OFFERED = Path.of("target/interfaces");

  @Test
  void everyListedInterfaceIsStillOffered(@TempDir Path temp) throws Exception {
    Map<String, SortedSet<String>> offered;
    try (SingleNode node = SingleNode.withRedis(temp)) {
      offered = SampleTool.lists(node.endpoint(), node.admin(), Path.of("../.."));
    }
    Files.createDirectories(OFFERED);
    List<String> missing = new ArrayList<>();
    for (var list : offered.entrySet()) {
      Files.write(OFFERED.resolve(list.getKey()), list.getValue());
      for (Path sample : samples()) {
        Path file = sample.resolve(list.getKey());
        List<String> promised = Files.readAllLines(file);
        assertThat(promised).as("%s", file).isNotEmpty();
        promised.stream()
            .filter(line -> !list.getValue().contains(line))
            .forEach(line -> missing.add(file + ": " + line));
      }
    }
    assertThat(missing).as("offered by a release and not by this build").isEmpty();
  }

  private static List<Path> samples() throws IOException {
    List<Path> samples = new ArrayList<>(ReleaseSamplesTest.samples());
    samples.add(Path.of("../samples/latest"));
    return samples;
  }
}
