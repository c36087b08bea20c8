package ledger;

import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Added to the example by its trial: an application that exhausts its heap, and goes on. */
@RestController
class Hog {
  private static final long FULL_NANOS = 6_000_000_000L;
  private static final long SETTLE_MILLIS = 8_000;
  private static final int RECOVERY_SECONDS = 120;

  private final ApplicationAvailability availability;
  private volatile Object[] held;

  Hog(ApplicationAvailability availability) {
    this.availability = availability;
  }

  /** Writes liveness and readiness to a file, because the web server may not survive. */
  @PutMapping("/hog")
  void hog(@RequestParam String report) throws Exception {
    long startNanos = System.nanoTime();
    int size = 1 << 20;
    while (size > 16 || System.nanoTime() - startNanos < FULL_NANOS) {
      try {
        held = new Object[] {held, new byte[size]};
      } catch (OutOfMemoryError full) {
        startNanos = size > 16 ? System.nanoTime() : startNanos;
        size = Math.max(16, size / 16);
      }
    }
    held = null;
    Thread.sleep(SETTLE_MILLIS);
    for (int second = 0; second < RECOVERY_SECONDS && isRecovering(); second++) {
      Thread.sleep(1_000);
    }
    Files.writeString(
        Path.of(report), availability.getLivenessState() + " " + availability.getReadinessState());
  }

  private boolean isRecovering() {
    return availability.getLivenessState() == LivenessState.CORRECT
        && availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC;
  }
}
