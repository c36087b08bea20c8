package io.flotilla.deploy.command;

import io.flotilla.base.text.Plural;
import io.flotilla.copies.CopySeams;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** A terminal line with the progress, rate and remaining time of a long command. */
public final class Progress implements CopySeams.Display {
  private static final long DRAW_NANOS = 200_000_000L;
  private static final long REPORT_NANOS = 1_000_000_000L;
  private static final long PIPE_NANOS = 5_000_000_000L;
  private static final double NANOS = 1e9;

  private final Shell shell;
  private final String what;
  private final long startNanos;
  private long drawnNanos = System.nanoTime();
  private boolean drawn;

  /** Progress of {@code what}, which begins with a plural noun in -s. */
  public Progress(Shell shell, String what) {
    this(shell, what, System.nanoTime());
  }

  /** The same for work that has begun earlier. */
  public Progress(Shell shell, String what, long startNanos) {
    this.startNanos = startNanos;
    this.shell = shell;
    this.what = what;
  }

  /**
   * Redraws the line a few times a second, on a terminal only.
   *
   * @param done items so far
   * @param fraction completed part, between 0 and 1; 0 if unknown
   */
  @Override
  public synchronized void at(long done, double fraction) {
    long now = System.nanoTime();
    if (!shell.terminal() || now - drawnNanos < DRAW_NANOS) {
      return;
    }
    drawnNanos = now;
    drawn = true;
    double seconds = (now - startNanos) / NANOS;
    OptionalLong left =
        fraction > 0
            ? OptionalLong.of(Math.round(seconds * (1 - fraction) / fraction))
            : OptionalLong.empty();
    String eta =
        left.isPresent()
            ? String.format(Locale.ROOT, ", %.0f %%, %d s left", fraction * 100, left.getAsLong())
            : "";
    String rate = rate(done / seconds);
    shell.err().print(String.format(Locale.ROOT, "\r%d %s, %s%s\u001b[K", done, what, rate, eta));
    shell.err().flush();
  }

  /** Shows a line that the caller words: each second on a terminal, and less often in a pipe. */
  public synchronized void report(Supplier<String> line) {
    if (System.nanoTime() - drawnNanos < (shell.terminal() ? REPORT_NANOS : PIPE_NANOS)) {
      return;
    }
    String text = line.get();
    drawnNanos = System.nanoTime();
    if (shell.terminal()) {
      drawn = true;
      // A line that wraps could not be redrawn, so wrapping is off meanwhile.
      shell.err().print("\r\u001b[K\u001b[?7l" + text + "\u001b[?7h");
      shell.err().flush();
    } else {
      shell.say("still waiting: %s", text);
    }
  }

  /** Removes the line from the terminal. */
  public synchronized void clear() {
    if (drawn) {
      shell.err().print("\r\u001b[K");
      shell.err().flush();
    }
  }

  /** Replaces the line with a summary. */
  @Override
  public synchronized void end(String verb, long done) {
    clear();
    double seconds = Math.max(1e-9, (System.nanoTime() - startNanos) / NANOS);
    String things =
        Plural.of(done, what.replaceFirst("ies\\b", "ys").replaceFirst("s\\b", ""), what);
    shell.say("%s %s in %.1f s (%s)", verb, things, seconds, rate(done / seconds));
  }

  /** A rate below one keeps its first digit, so that slow work does not read as none. */
  private static String rate(double perSecond) {
    if (perSecond > 0 && perSecond < 1) {
      return BigDecimal.valueOf(perSecond).round(new MathContext(1)).toPlainString() + "/s";
    }
    return String.format(Locale.ROOT, "%.0f/s", perSecond);
  }
}
