package io.flotilla.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A new control group below that of this process, which limits the memory and the page cache of its
 * members. It needs cgroup v1, and the right to write there.
 */
final class MemoryLimit implements AutoCloseable {
  private static final String CONTROLLER = ":memory:";

  private final Path group;

  MemoryLimit(long bytes) throws IOException {
    String own =
        Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
            .filter(line -> line.contains(CONTROLLER))
            .map(line -> line.substring(line.indexOf(CONTROLLER) + CONTROLLER.length()))
            .findFirst()
            .orElseThrow(() -> new IOException("this machine has no cgroup v1 for memory"));
    String name = "flotilla-measure-" + ProcessHandle.current().pid();
    group = Files.createDirectory(Path.of("/sys/fs/cgroup/memory", own, name));
    try {
      Files.writeString(group.resolve("memory.limit_in_bytes"), "" + bytes);
    } catch (IOException refused) {
      close();
      throw refused;
    }
  }

  /** Only the memory that the process takes from now on counts. */
  void add(long pid) throws IOException {
    Files.writeString(group.resolve("cgroup.procs"), "" + pid);
  }

  /** Its members must have ended. */
  @Override
  public void close() throws IOException {
    Files.deleteIfExists(group);
  }
}
