package io.flotilla.shardkv.redis.port;

import io.flotilla.base.Meter;
import io.flotilla.shardkv.redis.resp.Reply;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Counts and logs the refusals of what Redis would run. No library expects them, so many drop the
 * error and report success. They are known by their text, because nothing else comes back from a
 * command that another node has run. Owned by the loop.
 */
final class Refusals {
  private static final String METRIC = "flotilla_redis_refusals_total";

  /** The least time between two warnings for one reason. */
  private static final long QUIET_NANOS = 60_000_000_000L;

  /** A script can return any error, so the log gets only these words. */
  private enum Reason {
    KEYS(
        "a command, MULTI or script with too many keys; send smaller batches",
        "an atomic command or a transaction has at most"),
    BYTES(
        "a value, command, MULTI, script or reply with too many bytes; send or read smaller parts",
        "a command has at most",
        "string exceeds maximum allowed size",
        "an element of a collection has at most",
        "the commands of a transaction have at most",
        "a transaction has at most",
        "the script wrote more than",
        "a script has at most",
        "a script publishes at most",
        "RENAME and COPY take",
        "MGET returns at most",
        "a reply has at most"),
    WORK(
        "a command, MULTI or script that does too much at once; if it moves a backlog, such as a"
            + " queue's delayed jobs, it fails until it takes smaller batches",
        "the script took more than",
        "the script allocated more than",
        "a command or transaction may read about",
        "the transaction computes or returns too much"),
    FLUSH(
        "to flush the whole store; keep a cache in one of the databases 1 to 15",
        "this would delete every key of the store");

    private final Pattern beginning;
    private final String what;

    Reason(String what, String... beginnings) {
      this.what = what;
      this.beginning = Pattern.compile("ERR (" + String.join("|", beginnings) + ")");
    }

    boolean explains(Reply.Failure failure) {
      return beginning.matcher(failure.line()).lookingAt();
    }
  }

  private final Meter meter;
  private final LongSupplier nanos;
  private final Consumer<String> log;
  private final Map<Reason, Long> warnedNanos = new EnumMap<>(Reason.class);

  Refusals(Meter meter, LongSupplier nanos, Consumer<String> log) {
    this.meter = meter;
    this.nanos = nanos;
    this.log = log;
  }

  /** Looks at a reply, and in an array at the replies of an EXEC. */
  void note(Reply reply) {
    if (reply instanceof Reply.Failure failure) {
      count(failure);
    } else if (reply instanceof Reply.Array array) {
      for (Reply item : array.items()) {
        if (item instanceof Reply.Failure failure) {
          count(failure);
        }
      }
    }
  }

  private void count(Reply.Failure failure) {
    for (Reason reason : Reason.values()) {
      if (reason.explains(failure)) {
        meter.count(METRIC, reason.name(), 1);
        warn(reason);
      }
    }
  }

  private void warn(Reason reason) {
    long now = nanos.getAsLong();
    if (now - warnedNanos.getOrDefault(reason, now - QUIET_NANOS) >= QUIET_NANOS) {
      warnedNanos.put(reason, now);
      log.accept(
          "the Redis port has refused "
              + reason.what
              + ". The client's library may hide this error; "
              + METRIC
              + " counts each");
    }
  }
}
