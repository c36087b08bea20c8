package io.flotilla.bench.drill;

import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs {@code flotilla archive} beside a drill. One thread. */
final class Archiving implements AutoCloseable {
  private static final Pattern SPAN = Pattern.compile("(?m)^restores +\\S+ to (\\S+)$");

  private final DrillContext context;
  private final Toolbox tools;
  private final String target;
  private final CompletableFuture<Toolbox.Outcome> end = new CompletableFuture<>();
  private final Thread thread;

  /** Starts the command. */
  Archiving(DrillContext context, String target) throws IOException {
    this.context = context;
    this.tools = context.site().toolbox();
    this.target = target;
    String endpoints = "--endpoints=" + String.join(",", context.site().endpoints());
    Runnable command =
        () -> end.complete(tools.inBackground("archive", target, "--interval=1s", endpoints));
    this.thread = new Thread(command, "drill-archive");
    thread.start();
  }

  /** Waits until the archive has a cut after {@code time}. */
  void pass(Instant time) {
    context.until("the archive has passed " + time, () -> end.isDone() || hasPassed(time));
  }

  @Override
  public void close() {
    thread.interrupt();
    Toolbox.Outcome outcome = end.join();
    if (outcome.exit() != 0) {
      context.problem("the archive has failed: " + outcome.err());
    }
  }

  private boolean hasPassed(Instant time) {
    Matcher spans = SPAN.matcher(tools.flotilla("ctl", "verify-backup", target).out());
    return spans.results().anyMatch(span -> Instant.parse(span.group(1)).isAfter(time));
  }
}
