package io.flotilla.deploy.mirror;

import io.flotilla.base.text.Printable;
import io.flotilla.copies.mirror.MirrorListener;
import io.flotilla.deploy.command.Shell;

/** Prints the news and warnings of a command that works on a pair of clusters. */
class Notices implements MirrorListener {
  private static final long REPEAT_NANOS = 60_000_000_000L;

  private final Shell shell;

  private String lastProblem = "";
  private long warnedNanos;

  Notices(Shell shell) {
    this.shell = shell;
  }

  @Override
  public void copying(boolean isAfterGap) {
    tell(
        isAfterGap
            ? "the changes that the standby needs are no longer known; comparing all keys, and copying those that differ"
            : "copying all keys; the standby cannot be promoted until that is done");
  }

  @Override
  public void tell(String news) {
    shell.say("%s", Printable.of(news));
  }

  /** An outage is reported once a minute, and not at each retry. */
  @Override
  public void warn(String problem) {
    long now = System.nanoTime();
    if (!problem.equals(lastProblem) || now - warnedNanos > REPEAT_NANOS) {
      shell.warn(Printable.of(StandbyRun.ofOneCall(problem)));
      lastProblem = problem;
      warnedNanos = now;
    }
  }
}
