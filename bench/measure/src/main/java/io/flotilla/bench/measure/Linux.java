package io.flotilla.bench.measure;

import com.sun.management.OperatingSystemMXBean;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What Linux reports about this machine and its processes. */
final class Linux {
  private static final double TICKS_A_SECOND = 100;
  private static final Pattern COMPILER =
      Pattern.compile("\\d+ \\(C[12] Compiler[^)]*\\)(?: \\S+){11} (\\d+) (\\d+) ");

  private static final Pattern OWN = Pattern.compile("RssAnon:\\s*(\\d+) kB");

  static final Comparison.Machine MACHINE =
      new Comparison.Machine() {
        @Override
        public double seconds() {
          return System.nanoTime() / 1e9;
        }

        @Override
        public void sleep(double seconds) throws InterruptedException {
          Thread.sleep(Math.round(seconds * 1e3));
        }

        @Override
        public double cpuSeconds(List<Long> pids) {
          return processes(pids).stream()
              .mapToDouble(
                  each -> each.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3)
              .sum();
        }

        @Override
        public Work work(List<Long> pids) throws IOException {
          List<Long> all = new ArrayList<>(pids);
          all.add(ProcessHandle.current().pid());
          return new Work(cpuSeconds(all), compilerSeconds(all));
        }
      };

  private Linux() {}

  /** Those of these processes that still run. */
  static List<ProcessHandle> processes(List<Long> pids) {
    return pids.stream().map(ProcessHandle::of).flatMap(Optional::stream).toList();
  }

  /** The processor time that the just-in-time compilers of these processes have used. */
  static double compilerSeconds(List<Long> pids) throws IOException {
    long ticks = 0;
    for (ProcessHandle process : processes(pids)) {
      try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
        ticks += threads.mapToLong(thread -> compilerTicks(read(thread.resolve("stat")))).sum();
      }
    }
    return ticks / TICKS_A_SECOND;
  }

  static long compilerTicks(String stat) {
    Matcher found = COMPILER.matcher(stat);
    return found.lookingAt() ? Long.parseLong(found.group(1)) + Long.parseLong(found.group(2)) : 0;
  }

  /** The memory of a process without its mapped files, or 0 once it has ended. */
  static long ownBytes(long pid) {
    Matcher own = OWN.matcher(read(Path.of("/proc/" + pid + "/status")));
    return own.find() ? Long.parseLong(own.group(1)) << 10 : 0;
  }

  /** What those of these processes that still run have caused to be read from disks. */
  static long readBytes(List<Long> pids) {
    return pids.stream().mapToLong(pid -> io(pid, "read_bytes")).sum();
  }

  /**
   * What this machine has written to its disks. The figure of a process is too high for a log,
   * because it counts a whole folio of the page cache again after each sync.
   */
  static long diskWrittenBytes() {
    Matcher kib = Pattern.compile("pgpgout (\\d+)").matcher(read(Path.of("/proc/vmstat")));
    return kib.find() ? Long.parseLong(kib.group(1)) << 10 : 0;
  }

  /** It grows while a process writes to disks. */
  static long writtenBytes(long pid) {
    return io(pid, "write_bytes");
  }

  /** Unlike a walk of {@code Files}, this tolerates files that vanish meanwhile. */
  static long bytesIn(File file) {
    File[] children = file.listFiles();
    return children == null ? file.length() : Stream.of(children).mapToLong(Linux::bytesIn).sum();
  }

  /** Drops the files of a stopped store from the page cache, and no others. */
  static void evict(ProcessScope scope, Path directory) throws IOException, InterruptedException {
    String each =
        "for file; do sync \"$file\" && dd if=\"$file\" iflag=nocache count=0 status=none || exit; done";
    scope.run(
        "evict", "find", "" + directory, "-type", "f", "-exec", "sh", "-c", each, "sh", "{}", "+");
  }

  /** Reads the files of a store at rest into the page cache. */
  static void cache(File file) throws IOException {
    File[] children = file.listFiles();
    if (children != null) {
      for (File child : children) {
        cache(child);
      }
    } else {
      try {
        Files.copy(file.toPath(), OutputStream.nullOutputStream());
      } catch (NoSuchFileException replaced) {
        // Its successor was written through the page cache.
      }
    }
  }

  private static long io(long pid, String name) {
    Matcher bytes =
        Pattern.compile("(?m)^" + name + ": (\\d+)$")
            .matcher(read(Path.of("/proc/" + pid + "/io")));
    return bytes.find() ? Long.parseLong(bytes.group(1)) : 0;
  }

  /** Whether no other machine can reach this process and its children. */
  static boolean hasOnlyLoopback() throws SocketException {
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .allMatch(InetAddress::isLoopbackAddress);
  }

  static String machine() {
    Matcher model = Pattern.compile("model name\\s*: (.*)").matcher(read(Path.of("/proc/cpuinfo")));
    return Text.line(
        "%d cores (%s) with %.0f GiB of memory",
        Runtime.getRuntime().availableProcessors(),
        model.find() ? model.group(1) : System.getProperty("os.arch"),
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize()
            / (double) (1 << 30));
  }

  /** A thread may end before its file is read. */
  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException gone) {
      return "";
    }
  }
}
