package io.flotilla.deploy.server.os;

import io.flotilla.base.runtime.WallClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * The machine's wall clock. Linux counts a suspension in its uptime but not in its monotonic clock,
 * and setting the time changes neither. Any thread.
 */
public final class MachineClock implements WallClock {
  private final Path uptime;
  private final LongSupplier monotonicNanos;
  private volatile long suspendedMillis;

  /**
   * @param uptime a file that begins with the seconds since the boot
   */
  public MachineClock(Path uptime, LongSupplier monotonicNanos) {
    this.uptime = uptime;
    this.monotonicNanos = monotonicNanos;
  }

  @Override
  public long millis() {
    return System.currentTimeMillis();
  }

  @Override
  public long suspendedMillis() {
    try {
      double seconds = Double.parseDouble(Files.readString(uptime).split(" ", 2)[0]);
      suspendedMillis = Math.round(seconds * 1_000) - monotonicNanos.getAsLong() / 1_000_000;
    } catch (IOException | NumberFormatException unknown) {
      // Other systems lack the file. The count stays, so a suspension looks like a step.
    }
    return suspendedMillis;
  }
}
