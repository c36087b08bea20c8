package io.flotilla.deploy.server.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A suspension is the uptime that the monotonic clock has missed. */
final class MachineClockTest {
  @Test
  void countGrowsOnlyByTheSuspensionAndStaysWithoutTheUptime(@TempDir Path directory)
      throws IOException {
    Path uptime = directory.resolve("uptime");
    AtomicLong nanos = new AtomicLong(7_000_000_000L);
    MachineClock clock = new MachineClock(uptime, nanos::get);
    Files.writeString(uptime, "100.25 180.50\n");
    long before = clock.suspendedMillis();

    nanos.addAndGet(5_000_000_000L);
    Files.writeString(uptime, "3705.25 188.00\n");
    assertThat(clock.suspendedMillis() - before).isEqualTo(3_600_000);

    Files.writeString(uptime, "");
    assertThat(clock.suspendedMillis() - before).isEqualTo(3_600_000);
    Files.delete(uptime);
    assertThat(clock.suspendedMillis() - before).isEqualTo(3_600_000);
  }
}
