package io.flotilla.shardkv.redis.port;

import io.flotilla.base.Meter;
import io.flotilla.shardkv.redis.resp.Refusal;
import java.util.Optional;

/**
 * Counts and logs the refusals of what Redis would run. No library expects them, so many drop the
 * error and report success. Owned by the loop.
 */
final class Refusals {
  private static final String METRIC = "flotilla_redis_refusals_total";

  private final Meter meter;
  private final Warnings warnings;

  Refusals(Meter meter, Warnings warnings) {
    this.meter = meter;
    this.warnings = warnings;
  }

  void count(Refusal reason) {
    adviceOn(reason)
        .ifPresent(what -> {
          meter.count(METRIC, reason.name(), 1);
          warn(what);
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
      case OTHER ->
          Optional.of(
              "a command that Redis would run, such as a write to an empty key, KEYS inside MULTI, or a removal after a failed read");
      // MissingCommands counts and logs these by name.
      case MISSING -> Optional.empty();
    };
  }

  private void warn(String what) {
    warnings.warn(
        "the Redis API has rejected "
            + what
            + ". The client's library may hide this error; "
            + METRIC
            + " counts each");
  }
}
