package io.flotilla.deploy.monitor;

import io.flotilla.deploy.events.Event;
import io.flotilla.shardkv.service.call.SlowOperation;
import java.time.InstantSource;
import java.util.Locale;
import java.util.function.Consumer;

/** Writes each slow operation as one line of {@code name=value} pairs. */
public record SlowLog(InstantSource clock, Consumer<String> file)
    implements Consumer<SlowOperation> {
  private static final double MILLI_NANOS = 1e6;
  private static final int TRACE_ID_CHARS_MAX = 64;

  @Override
  public void accept(SlowOperation slow) {
    SlowOperation.Stages stages = slow.stages();
    file.accept(
        String.format(
            Locale.ROOT,
            "%s op=%s group=%d shard=%d bytes=%d result=%s"
                + " total_ms=%.1f queue_ms=%.1f log_ms=%.1f quorum_ms=%.1f apply_ms=%.1f%s",
            Event.timestamp(clock.instant()),
            slow.kind(),
            slow.gid(),
            slow.shard(),
            slow.requestBytes(),
            slow.result(),
            stages.totalNanos() / MILLI_NANOS,
            stages.queueNanos() / MILLI_NANOS,
            stages.logNanos() / MILLI_NANOS,
            stages.quorumNanos() / MILLI_NANOS,
            stages.applyNanos() / MILLI_NANOS,
            trace(slow.traceId())));
  }

  /** The caller chooses the id, and must not be able to forge other fields or lines with it. */
  private static String trace(String id) {
    String shown = id.substring(0, Math.min(id.length(), TRACE_ID_CHARS_MAX));
    return id.isEmpty() ? "" : " trace=" + shown.replaceAll("[^\\w.:-]", "_");
  }
}
