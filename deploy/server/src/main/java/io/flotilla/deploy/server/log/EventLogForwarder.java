package io.flotilla.deploy.server.log;

import io.flotilla.deploy.events.Event;
import io.flotilla.deploy.server.os.Workers;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Copies the lines of the event log into the log of the process, and so to standard error. The
 * event file is on the data volume, where the report of a full disk finds no space. Any thread.
 */
public final class EventLogForwarder implements Consumer<String>, AutoCloseable {
  private static final int WAITING_LINES_MAX = 4_096;
  private static final long CLOSE_SECONDS_MAX = 1;

  /** A slow disk or reader must not stall the node's loop. */
  private final ThreadPoolExecutor writer;

  /** The name of the thread says in each line which node speaks. */
  public EventLogForwarder(int node) {
    this.writer = Workers.bounded("flotilla-" + node + "-events", 1, WAITING_LINES_MAX);
  }

  @Override
  public void accept(String line) {
    try {
      writer.execute(() -> Event.parse(line).ifPresent(EventLogForwarder::log));
    } catch (RejectedExecutionException full) {
      // /api/events still has the event.
    }
  }

  private static void log(Event event) {
    LoggerFactory.getLogger("event." + event.kind().label())
        .atLevel(Level.valueOf(event.level().name()))
        .log(event.text());
  }

  @Override
  public void close() {
    writer.shutdown();
    try {
      var _ = writer.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
