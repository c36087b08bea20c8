package io.flotilla.shardkv.redis.port;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Logs each warning at most once a minute. Owned by the loop. */
public final class Warnings {
  private static final long QUIET_NANOS = 60_000_000_000L;

  private final LongSupplier nanos;
  private final Consumer<String> log;
  private final Map<String, Long> warnedNanos = new TreeMap<>();

  public Warnings(LongSupplier nanos, Consumer<String> log) {
    this.nanos = nanos;
    this.log = log;
  }

  /** The line is remembered, so it must not quote a client. */
  void warn(String line) {
    warn(line, line);
  }

  /** The same for a cause whose lines differ, of which only the cause is remembered. */
  public void warn(String cause, String line) {
    long now = nanos.getAsLong();
    if (now - warnedNanos.getOrDefault(cause, now - QUIET_NANOS) >= QUIET_NANOS) {
      warnedNanos.put(cause, now);
      log.accept(line);
    }
  }
}
