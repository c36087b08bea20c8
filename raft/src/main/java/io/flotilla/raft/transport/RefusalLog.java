package io.flotilla.raft.transport;

import io.flotilla.base.runtime.EventLoop;
import java.util.function.Consumer;

/**
 * Logs refused frames, at most one line a second, because there may be a flood. Owned by the node's
 * loop.
 */
public final class RefusalLog {
  private static final long SILENCE_NANOS = 1_000_000_000L;

  private final EventLoop loop;
  private final Consumer<String> lines;
  private long unlogged;
  private long loggedNanos;
  private boolean hasLogged;

  /** {@code lines} receives the log lines. */
  public RefusalLog(EventLoop loop, Consumer<String> lines) {
    this.loop = loop;
    this.lines = lines;
  }

  void refused(String problem) {
    unlogged++;
    long now = loop.nanoTime();
    if (hasLogged && now - loggedNanos < SILENCE_NANOS) {
      return;
    }
    hasLogged = true;
    loggedNanos = now;
    lines.accept("frames rejected since the last such line: " + unlogged + ", this one " + problem);
    unlogged = 0;
  }
}
