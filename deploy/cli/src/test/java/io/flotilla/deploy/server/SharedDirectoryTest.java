package io.flotilla.deploy.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A node in a directory that is there for all users, as /tmp is. */
@Tag("process")
@EnabledOnOs(OS.LINUX)
final class SharedDirectoryTest {
  private static final String MODE = "unix:mode";
  private static final int STICKY_FOR_ALL = 0b001_111_111_111;
  private static final int OTHERS = 0b111;

  @Test
  void otherUsersCanOpenNothingButTheLock() throws IOException {
    // The JVM's temporary directory may have a private parent.
    Path parent = Files.createTempDirectory(Path.of("/tmp"), "flotilla-");
    Path dir = parent.resolve("node1");
    try {
      new SingleNode(parent).close();
      Files.setAttribute(parent, MODE, STICKY_FOR_ALL);
      Files.setAttribute(dir, MODE, STICKY_FOR_ALL);
      Files.setAttribute(dir.resolve("wal"), MODE, 0b111_101_101);

      try (SingleNode node = new SingleNode(parent)) {
        node.run("put", "k", "secret").succeeded();
      }

      assertThat(mode(dir) & STICKY_FOR_ALL).isEqualTo(STICKY_FOR_ALL);
      assertThat(openEntries(dir)).isSubsetOf("LOCK");
    } finally {
      MoreFiles.deleteRecursively(parent);
    }
  }

  private static List<String> openEntries(Path dir) throws IOException {
    List<String> open = new ArrayList<>();
    try (Stream<Path> entries = Files.list(dir)) {
      for (Path entry : entries.toList()) {
        if ((mode(entry) & OTHERS) != 0) {
          open.add(entry.getFileName().toString());
        }
      }
    }
    return open;
  }

  private static int mode(Path path) throws IOException {
    return (int) Files.getAttribute(path, MODE);
  }
}
