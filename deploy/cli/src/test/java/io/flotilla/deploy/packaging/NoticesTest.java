package io.flotilla.deploy.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class NoticesTest {
  @Test
  void theNoticesNameExactlyTheShippedLibraries() throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(Path.of("libraries.sha256")));
    for (String module : List.of("common/client", "bench/jmh", "bench/ycsb")) {
      lines.addAll(Files.readAllLines(Path.of("../..", module, "libraries.sha256")));
    }
    List<String> jars = lines.stream().map(line -> line.split(" +")[1]).toList();
    List<String> prefixes =
        Pattern.compile("`([\\w.-]+)\\*`")
            .matcher(Files.readString(Path.of("../../THIRD-PARTY.md")))
            .results()
            .map(found -> found.group(1))
            .toList();

    assertThat(jars).allMatch(jar -> prefixes.stream().anyMatch(jar::startsWith));
    assertThat(prefixes).allMatch(prefix -> jars.stream().anyMatch(jar -> jar.startsWith(prefix)));
  }
}
