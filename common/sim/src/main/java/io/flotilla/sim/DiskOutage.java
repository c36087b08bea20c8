package io.flotilla.sim;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Some calls of a process keep failing, although the stored bytes are unharmed. Calls from outside
 * of its tasks, such as those of judges, still work.
 *
 * @param calls the calls that fail
 * @param cause how they fail
 * @param paths a regular expression for the paths that are affected
 * @param share the probability that such a call fails; all mapped reads do
 */
public record DiskOutage(SortedSet<DiskCall> calls, Cause cause, String paths, double share) {
  /** Every call works. */
  public static final DiskOutage NONE = new DiskOutage(new TreeSet<>(), Cause.REFUSED, "", 0);

  public DiskOutage {
    calls = Collections.unmodifiableSortedSet(new TreeSet<>(calls));
  }

  /** Why a call fails. */
  public enum Cause {
    REFUSED("operation not permitted"),
    NO_DESCRIPTORS("too many open files"),
    NO_MEMORY("cannot allocate memory"),
    /** A write may store a prefix of its bytes, and a sync may drop what it should have stored. */
    IO_ERROR("input/output error"),
    /** The call throws an {@link OutOfMemoryError}, which a {@link SimDefect} has caused. */
    NO_BUFFER("no direct buffer memory"),
    /** The call throws a {@link SimDefect}. */
    DEFECT("unchecked exception");

    /** The message of the failure contains it. */
    public final String text;

    Cause(String text) {
      this.text = text;
    }
  }

  /** The counter of the calls of one kind that have failed. */
  public static String counter(DiskCall call) {
    return "flotilla_sim_outage_" + call + "_total";
  }

  /** The counter of the calls that have failed for one cause. */
  public static String counter(Cause cause) {
    return "flotilla_sim_outage_" + cause + "_total";
  }

  boolean covers(DiskCall call, String path) {
    return calls.contains(call) && path.matches(paths);
  }
}
