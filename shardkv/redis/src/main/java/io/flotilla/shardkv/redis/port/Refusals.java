package io.flotilla.shardkv.redis.port;

import io.flotilla.base.Meter;
import io.flotilla.shardkv.redis.resp.Refusal;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Counts and logs the refusals of what Redis would run. No library expects them, so many drop the
 * error and report success. Owned by the loop.
 */
final class Refusals {
  private static final String METRIC = "flotilla_redis_refusals_total";

  /** The least time between two warnings for one reason. */
  private static final long QUIET_NANOS = 60_000_000_000L;

  private final Meter meter;
  private final LongSupplier nanos;
  private final Consumer<String> log;
  private final Map<Refusal, Long> warnedNanos = new EnumMap<>(Refusal.class);

  Refusals(Meter meter, LongSupplier nanos, Consumer<String> log) {
    this.meter = meter;
    this.nanos = nanos;
    this.log = log;
  }

  void count(Refusal reason) {
    adviceOn(reason)
        .ifPresent(
            what -> {
              meter.count(METRIC, reason.name(), 1);
              warn(reason, what);
            });
  }

  /** An error may quote its client, so the log gets only these words. */
  private static Optional<String> adviceOn(Refusal reason) {
    return switch (reason) {
      case KEYS ->
          Optional.of("a command, MULTI or script with too many keys; send smaller batches");
      case BYTES ->
          Optional.of(
              "a value, command, MULTI, script or reply with too many bytes; send or read smaller parts");
      case WORK ->
          Optional.of(
              "a command, MULTI or script that does too much at once; if it moves a backlog, such as a"
                  + " queue's delayed jobs, it fails until it takes smaller batches");
      case FLUSH ->
          Optional.of("to flush the whole store; keep a cache in one of the databases 1 to 15");
      case DAMAGE ->
          Optional.of("a command on a damaged collection; restore it, or remove it with DEL");
      case OTHER -> Optional.of("a command that Redis would run, such as one with an empty key");
      // MissingCommands counts and logs these by name.
      case MISSING -> Optional.empty();
    };
  }

  private void warn(Refusal reason, String what) {
    long now = nanos.getAsLong();
    if (now - warnedNanos.getOrDefault(reason, now - QUIET_NANOS) >= QUIET_NANOS) {
      warnedNanos.put(reason, now);
      log.accept(
          "the Redis port has refused "
              + what
              + ". The client's library may hide this error; "
              + METRIC
              + " counts each");
    }
  }
}
