package io.flotilla.bench.load;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How busy the client was during a load. Immutable.
 *
 * @param thread the share of the time in which its busiest thread ran; a {@link Crowd} has only one
 * @param machine the share of its machine's processors that all programs used; negative if unknown
 */
public record ClientUse(double thread, double machine) {
  /** A thread that never waits for work still waits for the collector and for a free core. */
  private static final double THREAD_MAX = 0.8;

  private static final double MACHINE_MAX = 0.9;

  Optional<String> warning() {
    if (thread > THREAD_MAX) {
      return Optional.of(
          "the client is the bottleneck, because its thread was busy over 80 % of the time;"
              + " run several commands at once and add their rates");
    }
    if (machine > MACHINE_MAX) {
      return Optional.of(
          "the client may be the bottleneck, because its machine was over 90 % busy; give it"
              + " a machine of its own");
    }
    return Optional.empty();
  }

  /** Measures the use between two readings. One thread. */
  static final class Meter {
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final OperatingSystemMXBean system =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final Map<Long, Long> usedNanos = new HashMap<>();
    private long readNanos;

    /** The first reading loads classes, which would delay the starts of an open loop. */
    Meter() {
      read();
    }

    ClientUse read() {
      long busiest = 0;
      for (long id : threads.getAllThreadIds()) {
        long used = threads.getThreadCpuTime(id);
        busiest = Math.max(busiest, used - usedNanos.getOrDefault(id, 0L));
        usedNanos.put(id, used);
      }
      long elapsed = System.nanoTime() - readNanos;
      readNanos += elapsed;
      return new ClientUse((double) busiest / elapsed, system.getCpuLoad());
    }
  }
}
