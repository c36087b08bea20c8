package io.flotilla.client.atomically;

import com.google.protobuf.ByteString;
import io.flotilla.v1.Write;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Reads of a run and the writes that follow from them, which take effect as one step although
 * several threads share the run. One thread owns a step.
 *
 * <p>Two threads each find a unique tuple free, and each takes it. The commit cannot notice,
 * because both writes are its own. A lock around each step would be held across its reads, and a
 * task on top of the holder's stack would wait for it for ever. So a step notes what the run had
 * written to the keys that it reads, and buffers its writes only if that is still so.
 */
public final class RunStep {
  private final RunKeys run;
  private final Map<ByteString, KeyWrites> seen = new LinkedHashMap<>();

  public RunStep(RunKeys run) {
    this.run = run;
  }

  /** Call this before the keys are read. */
  public void dependOn(Collection<ByteString> keys) {
    keys.forEach(key -> seen.computeIfAbsent(key, run::writesOf));
  }

  /** Buffers all of {@code writes}, or none if the step must be repeated. */
  public boolean commit(Collection<Write> writes) {
    return run.writeIfUnchanged(seen, writes);
  }
}
