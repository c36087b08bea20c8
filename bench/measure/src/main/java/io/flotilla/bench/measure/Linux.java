package io.flotilla.bench.measure;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What Linux reports about this machine and its processes. */
final class Linux {
  private static final double TICKS_A_SECOND = 100;
  private static final Pattern COMPILER =
      Pattern.compile("\\d+ \\(C[12] Compiler[^)]*\\)(?: \\S+){11} (\\d+) (\\d+) ");

  private static final Pattern PEAK = Pattern.compile("VmHWM:\\s*(\\d+) kB");

  private Linux() {}

  /** The processor time that the just-in-time compilers of these processes have used. */
  static double compilerSeconds(List<ProcessHandle> processes) throws IOException {
    long ticks = 0;
    for (ProcessHandle process : processes) {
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

  /** The most memory that a process has held so far, or 0 once it has ended. */
  static double peakMib(long pid) {
    Matcher peak = PEAK.matcher(read(Path.of("/proc/" + pid + "/status")));
    return peak.find() ? Long.parseLong(peak.group(1)) / 1024.0 : 0;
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
