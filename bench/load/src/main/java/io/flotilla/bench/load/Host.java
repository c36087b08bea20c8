package io.flotilla.bench.load;

import com.sun.management.OperatingSystemMXBean;
import io.flotilla.base.text.Plural;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** Describes where this process runs, without names that differ between equal machines. */
public final class Host {
  private static final double GIB = 1 << 30;

  private Host() {}

  public static String jvm() {
    return System.getProperty("java.vm.name") + " " + Runtime.version();
  }

  public static String machine() {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    return String.format(
        Locale.ROOT,
        "%s with %s (%s) and %.0f GiB",
        system.getName(),
        Plural.of(system.getAvailableProcessors(), "core", "cores"),
        processor().orElse(system.getArch()),
        system.getTotalMemorySize() / GIB);
  }

  private static Optional<String> processor() {
    try {
      return Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
          .filter(line -> line.startsWith("model name"))
          .map(line -> line.substring(line.indexOf(':') + 1).strip())
          .findFirst();
    } catch (IOException notLinux) {
      return Optional.empty();
    }
  }
}
