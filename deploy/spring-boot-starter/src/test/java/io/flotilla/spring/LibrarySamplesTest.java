package io.flotilla.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The embedded node, the test kit, telemetry and the starter offer the signatures of each release.
 * They depend on the module of {@code InterfaceSamplesTest}, which therefore cannot load them.
 */
@Tag("process")
final class LibrarySamplesTest {
  private static final List<String> SAMPLES_WITHOUT_LIBRARIES = List.of("1", "2", "3");

  /** deploy/samples/make and deploy/release copy this file into a sample. */
  private static final Path OFFERED = Path.of("target/libraries.txt");

  @Test
  void everyListedSignatureIsStillOffered() throws Exception {
    List<String> offered = list();
    assertThat(samples()).isNotEmpty();
    for (Path sample : samples()) {
      assertThat(Files.readAllLines(sample.resolve("libraries.txt")))
          .isNotEmpty()
          .filteredOn(line -> !offered.contains(line))
          .as("offered by %s and not by this build", sample)
          .isEmpty();
    }
  }

  private static List<Path> samples() throws IOException {
    try (var all = Files.list(Path.of("../samples"))) {
      return all.filter(Files::isDirectory)
          .filter(sample -> !SAMPLES_WITHOUT_LIBRARIES.contains(sample.getFileName().toString()))
          .toList();
    }
  }

  private static List<String> list() throws IOException, InterruptedException {
    Files.createDirectories(OFFERED.getParent());
    Process lister =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "../cli/src/test/java/io/flotilla/deploy/compat/JavaApi.java",
                OFFERED.toString(),
                "io.flotilla.embedded",
                "io.flotilla.testkit",
                "io.flotilla.telemetry",
                "io.flotilla.spring")
            .redirectErrorStream(true)
            .start();
    try (var output = lister.inputReader()) {
      List<String> printed = output.lines().toList();
      assertThat(lister.waitFor()).as("%s", printed).isZero();
    }
    return Files.readAllLines(OFFERED);
  }
}
