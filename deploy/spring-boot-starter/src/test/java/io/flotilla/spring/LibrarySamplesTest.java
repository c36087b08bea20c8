package io.flotilla.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The embedded node, the test kit, telemetry and the starter offer the signatures of the latest
 * release. They depend on the module of {@code InterfaceSamplesTest}, which therefore cannot load
 * them.
 */
@Tag("process")
final class LibrarySamplesTest {

  /** deploy/release copies this file to deploy/samples/latest. */
  private static final Path OFFERED = Path.of("target/libraries.txt");

  @Test
  void everyListedSignatureIsStillOffered() throws Exception {

    Files.createDirectories(OFFERED.getParent());
    Process lister =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "../cli/src/test/java/io/flotilla/deploy/compat/JavaApi.java",
                "../samples/latest/libraries.txt",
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
      assertThat(printed).as("offered by the release and not by this build").isEmpty();
    }
  }
}
