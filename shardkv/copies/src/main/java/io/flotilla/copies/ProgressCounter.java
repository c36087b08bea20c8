package io.flotilla.copies;

import io.flotilla.copies.line.JsonLine;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The progress of {@link Workers}: the things that they have counted, and the jobs done. */
public final class ProgressCounter {
  private final CopySeams.Display display;
  private final AtomicLong count = new AtomicLong();
  private final AtomicInteger done = new AtomicInteger();
  private volatile int jobs;

  /** Counts {@code what}, a plural noun. */
  public ProgressCounter(CopySeams seams, String what) {
    this.display = seams.progress(what);
  }

  /** Begins a pass of so many jobs. */
  public void expect(int all) {
    jobs = all;
    done.set(0);
  }

  public void add(long more) {
    display.at(count.addAndGet(more), Math.min(1, (double) done.get() / Math.max(1, jobs)));
  }

  /** A sink that counts the keys that it passes on. */
  public JsonLine.Sink counting(JsonLine.Sink sink) {
    return change -> {
      sink.write(change);
      add(change.keys());
    };
  }

  public void jobDone() {
    done.incrementAndGet();
  }

  public long count() {
    return count.get();
  }

  public void end(String verb, long total) {
    display.end(verb, total);
  }
}
