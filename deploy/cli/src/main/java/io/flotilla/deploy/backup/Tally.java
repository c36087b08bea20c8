package io.flotilla.deploy.backup;

import io.flotilla.deploy.command.Progress;
import io.flotilla.deploy.command.Shell;

/** The progress of {@link Workers}: the things that they have counted, and the jobs done. */
final class Tally {
  private final Progress progress;
  private long count;
  private int jobs;
  private int done;

  /** Counts {@code what}, a plural noun. */
  Tally(Shell shell, String what) {
    this.progress = new Progress(shell, what);
  }

  /** Begins a pass of so many jobs. */
  synchronized void expect(int all) {
    jobs = all;
    done = 0;
  }

  synchronized void add(long more) {
    count += more;
    progress.at(count, Math.min(1, (double) done / Math.max(1, jobs)));
  }

  synchronized void jobDone() {
    done++;
  }

  synchronized long count() {
    return count;
  }

  synchronized void end(String verb, long total) {
    progress.end(verb, total);
  }
}
