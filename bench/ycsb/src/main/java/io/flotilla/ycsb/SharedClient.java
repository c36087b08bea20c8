package io.flotilla.ycsb;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * One client for all of YCSB's threads, as an application would have. A client batches the requests
 * of its threads, so one for each thread would measure something else. Any thread.
 */
final class SharedClient {
  private final Set<FlotillaException.Code> reported = EnumSet.noneOf(FlotillaException.Code.class);
  private Optional<FlotillaClient> client = Optional.empty();
  private int users;

  /** The first user's settings count. */
  synchronized FlotillaClient acquire(Settings settings) {
    if (client.isEmpty()) {
      client = Optional.of(FlotillaClient.connect(settings.config()));
    }
    users++;
    return client.orElseThrow();
  }

  synchronized void release() {
    if (--users == 0) {
      client.orElseThrow().close();
      client = Optional.empty();
    }
  }

  /** YCSB only counts failures, so this prints the reason for the first of each kind. */
  synchronized void report(FlotillaException failure) {
    if (reported.add(failure.code())) {
      System.err.println("flotilla: " + failure.getMessage());
    }
  }

  /** Waits for a call, and throws its own failure. */
  static <T> T await(CompletableFuture<T> call) {
    try {
      return call.join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof FlotillaException known ? known : failure;
    }
  }
}
