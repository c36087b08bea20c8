package io.flotilla.bench.drill;

import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.ReservationResponse;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/** Keeps {@code flotilla mirror} running beside a drill, as a service manager would. One thread. */
final class MirrorService implements AutoCloseable {
  private static final long POLL_MILLIS = 100;
  private static final Duration WAIT_MAX = Duration.ofMinutes(2);

  private final DrillContext context;
  private final Toolbox tools;
  private final List<String> command = new ArrayList<>(List.of("mirror", "--interval=500ms"));
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private Optional<Future<?>> mirror = Optional.empty();
  private volatile String lastWords = "";

  /** Does not start it yet. */
  MirrorService(DrillContext context, String from, String to, String... options)
      throws IOException {
    this.context = context;
    this.tools = context.site().toolbox();
    command.addAll(List.of("--from", from, "--endpoints", to));
    command.addAll(List.of(options));
  }

  /** Starts the mirror if it does not run. */
  void keep() {
    if (mirror.filter(running -> !running.isDone()).isEmpty()) {
      Runnable run = () -> lastWords = tools.flotilla(command.toArray(String[]::new)).err();
      mirror = Optional.of(threads.submit(run));
    }
  }

  void kill() {
    mirror.ifPresent(running -> running.cancel(true));
  }

  /** Waits for two cuts, because the first may have been asked for before this call. */
  void catchUp(FlotillaClient standby) throws IOException {
    for (int cuts = 0; cuts < 2; cuts++) {
      long now = System.currentTimeMillis();
      await("the standby does not catch up", standby, first -> first.getMomentMs() > now);
    }
  }

  /** Keeps the mirror until the first shard of {@code cluster} meets a condition. */
  void await(String failure, FlotillaClient cluster, Predicate<ReservationResponse> condition)
      throws IOException {
    Instant end = Instant.now().plus(WAIT_MAX);
    while (!condition.test(context.ask(() -> cluster.reservations().first()))) {
      if (Instant.now().isAfter(end)) {
        throw new IOException(failure + "; the mirror last said: " + lastWords);
      }
      keep();
      context.holdFully(POLL_MILLIS);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
