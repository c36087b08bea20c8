package io.flotilla.bench.drill;

import com.google.common.util.concurrent.Uninterruptibles;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.bench.drill.history.StepOutcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * The steps of {@code drill manual}, which only names what its input says and executes nothing. A
 * thread of its own reads the input, because no signal interrupts such a read.
 */
final class ManualSteps {
  private static final int WAITING_LINES_MAX = 1_024;
  private static final String FAILED = "failed:";
  private static final String EARLY =
      "the input came before the clients ran, so the first steps may have had no load;"
          + " 'drill plan' runs your commands under load, and checks their exit codes";

  /** A line without text is the end of the input. */
  private record Line(Optional<String> text, long nanos) {}

  private final BlockingQueue<Line> lines = new ArrayBlockingQueue<>(WAITING_LINES_MAX);
  private final InputStream input;
  private final boolean hasBudget;
  private volatile Optional<IOException> unreadable = Optional.empty();

  ManualSteps(InputStream input, boolean hasBudget) {
    this.input = input;
    this.hasBudget = hasBudget;
  }

  /** Starts to read. Call it before the clients start. */
  void listen() {
    Thread reader = new Thread(this::read, "flotilla-drill-input");
    reader.setDaemon(true);
    reader.start();
  }

  void play(DrillContext context) throws IOException {
    Line first = next();
    if (first.nanos() - context.begunNanos() < 0) {
      if (hasBudget) {
        context.doubt(EARLY);
      } else {
        context.warn(EARLY);
      }
    }
    Optional<RecordedLoad.Fault> step = Optional.empty();
    for (Line line = first; line.text().isPresent(); line = next()) {
      String text = line.text().get().replace("\ufeff", "");
      if (text.startsWith(FAILED)) {
        String why = text.substring(FAILED.length()).strip();
        step.orElseGet(() -> context.fault("unnamed")).over(new StepOutcome(Optional.of(why), ""));
        step = Optional.empty();
      } else {
        step.ifPresent(RecordedLoad.Fault::over);
        step = text.isBlank() ? Optional.empty() : Optional.of(context.fault("%s", text));
      }
    }
    if (unreadable.isPresent()) {
      throw unreadable.get();
    }
    step.ifPresent(RecordedLoad.Fault::over);
    warnOfFault(context);
  }

  /** Clients do not notice a dead node. It is no failure, because the operator may intend it. */
  private static void warnOfFault(DrillContext context) {
    try {
      Consumer<String> warn = text -> context.warn("at the end, " + text);
      context.site().fault(warn).ifPresent(warn);
    } catch (CompletionException silent) {
      context.warn("at the end, the controller does not respond");
    }
  }

  private Line next() {
    try {
      return lines.take();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the drill was interrupted", stop);
    }
  }

  private void read() {

    BufferedReader reader =
        new BufferedReader(new InputStreamReader(input, StandardCharsets.UTF_8));
    try {
      for (String text = reader.readLine(); text != null; text = reader.readLine()) {
        Uninterruptibles.putUninterruptibly(lines, new Line(Optional.of(text), System.nanoTime()));
      }
    } catch (IOException failure) {
      unreadable = Optional.of(failure);
    }
    Uninterruptibles.putUninterruptibly(lines, new Line(Optional.empty(), System.nanoTime()));
  }
}
