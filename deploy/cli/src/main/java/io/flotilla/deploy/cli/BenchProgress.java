package io.flotilla.deploy.cli;

import com.google.errorprone.annotations.FormatMethod;
import io.flotilla.bench.load.Progress;
import io.flotilla.deploy.command.Shell;
import java.time.Duration;
import java.util.Locale;

/** Draws the progress of {@code flotilla bench} as one line on a terminal. */
final class BenchProgress implements Progress, AutoCloseable {
  private final long startNanos = System.nanoTime();
  private final Shell shell;

  BenchProgress(Shell shell) {
    this.shell = shell;
  }

  @Override
  public void loading(long done, long keys) {
    draw("loading keys: %d of %d", done, keys);
    if (done == keys) {
      draw("");
    }
  }

  @Override
  public void running(double elapsedSeconds, double totalSeconds, long answers) {
    long inAll = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
    draw(
        "%d s in all; this step: %.0f of %.0f s, %.0f ops/s",
        inAll, elapsedSeconds, totalSeconds, answers / elapsedSeconds);
  }

  @Override
  public void close() {
    draw("");
  }

  @FormatMethod
  private void draw(String format, Object... arguments) {
    if (shell.terminal()) {
      shell.err().print("\r" + String.format(Locale.ROOT, format, arguments) + "\u001b[K");
      shell.err().flush();
    }
  }
}
