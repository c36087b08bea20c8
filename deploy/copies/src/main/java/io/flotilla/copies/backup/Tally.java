package io.flotilla.copies.backup;

import io.flotilla.copies.CopySeams;
import io.flotilla.copies.line.JsonLine;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The progress of {@link Workers}: the things that they have counted, and the jobs done. */
final class Tally {
  private final CopySeams.Display display;
  private final AtomicLong count = new AtomicLong();
  private final AtomicInteger done = new AtomicInteger();
  private volatile int jobs;

  /** Counts {@code what}, a plural noun. */
  Tally(CopySeams seams, String what) {
    this.display = seams.progress(what);
  }

  /** Begins a pass of so many jobs. */
  void expect(int all) {
    jobs = all;
    done.set(0);
  }

  void add(long more) {
    display.at(count.addAndGet(more), Math.min(1, (double) done.get() / Math.max(1, jobs)));
  }

  /** A sink that counts the keys that it passes on. */
  JsonLine.Sink counting(JsonLine.Sink sink) {
    return change -> {
      sink.write(change);
      add(change.keys());
    };
  }

  void jobDone() {
    done.incrementAndGet();
  }

  long count() {
    return count.get();
  }

  void end(String verb, long total) {
    display.end(verb, total);
  }
}
