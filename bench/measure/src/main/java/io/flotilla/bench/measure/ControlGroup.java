package io.flotilla.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** A new control group of Linux, version 1 or 2, which limits the memory or the CPU of a server. */
final class ControlGroup implements AutoCloseable {
  /** A process that has used its share waits for the next period, so the period is short. */
  private static final long PERIOD_MICROS = 20_000;

  private final Path group;
  private final boolean isVersion2;

  /**
   * @param controller {@code cpu} or {@code memory}
   */
  ControlGroup(String controller, String name) throws IOException {
    this(Path.of("/"), controller, "flotilla-" + ProcessHandle.current().pid() + "-" + name);
  }

  /**
   * @param root holds {@code proc} and {@code sys}
   */
  ControlGroup(Path root, String controller, String name) throws IOException {
    Path mount = root.resolve("sys/fs/cgroup");
    isVersion2 = Files.exists(mount.resolve("cgroup.controllers"));
    try {
      Path top = isVersion2 ? mount : mount.resolve(controller);
      Path parent = top.resolve(own(root, isVersion2 ? "" : controller));
      while (!parent.equals(top) && !canHold(parent, controller)) {
        parent = Objects.requireNonNull(parent.getParent());
      }
      if (!canHold(parent, controller)) {
        throw new IOException("no group above this process offers it");
      }
      group = Files.createDirectory(parent.resolve(name));
    } catch (IOException refused) {
      throw new IOException(
          Text.line(
              "cannot create a control group for %s (%s); run this as root, outside a container",
              controller, Text.reason(refused)));
    }
  }

  /** The group of this process, relative to the top of a controller's tree. */
  private static String own(Path root, String controller) throws IOException {
    return Files.readAllLines(root.resolve("proc/self/cgroup")).stream()
        .map(line -> line.split(":", 3))
        .filter(fields -> List.of(fields[1].split(",", -1)).contains(controller))
        .map(fields -> fields[2].substring(1))
        .findFirst()
        .orElseThrow(() -> new IOException("Linux does not list it"));
  }

  /** In version 2, a group with processes passes no controller on, so ours becomes a sibling. */
  private boolean canHold(Path parent, String controller) throws IOException {
    if (!isVersion2 || !Files.isDirectory(parent)) {
      return Files.isDirectory(parent);
    }
    String passedOn = Files.readString(parent.resolve("cgroup.subtree_control"));
    return List.of(passedOn.strip().split(" ", -1)).contains(controller);
  }

  /** The limit includes the page cache, but only what a member takes after it was added. */
  void limitMemory(long bytes) throws IOException {
    write(isVersion2 ? "memory.max" : "memory.limit_in_bytes", bytes);
  }

  void limitCpu(double cores) throws IOException {
    long micros = Math.round(cores * PERIOD_MICROS);
    if (isVersion2) {
      write("cpu.max", micros + " " + PERIOD_MICROS);
    } else {
      write("cpu.cfs_period_us", PERIOD_MICROS);
      write("cpu.cfs_quota_us", micros);
    }
  }

  void add(long pid) throws IOException {
    write("cgroup.procs", pid);
  }

  /** Its members must have ended. */
  @Override
  public void close() throws IOException {
    Files.deleteIfExists(group);
  }

  private void write(String file, Object value) throws IOException {
    Files.writeString(group.resolve(file), value.toString());
  }
}
