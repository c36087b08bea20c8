package io.flotilla.bench.measure;

import java.util.List;

/**
 * One of the things that a {@link Comparison} compares.
 *
 * @param pids the servers that do its work; sides that share servers name the same list
 * @param callsMin the comparison goes on until the side's counted turns have made so many calls
 */
record Side(String name, List<Long> pids, Step step, long callsMin) {
  Side(String name, List<Long> pids, Step step) {
    this(name, pids, step, 0);
  }

  /** The same load, of which at least so many calls must count. */
  Side making(long calls) {
    return new Side(name, pids, step, calls);
  }

  /**
   * Whether what its store does between its turns counts as their cost. Only writes that go on for
   * whole cycles of merges cause most of that work. After any other load, it comes from timers and
   * earlier writes, and would outweigh the turns themselves.
   */
  boolean paysForLateWork() {
    return callsMin > 0;
  }

  /** The same load for only a share of each turn. */
  Side shortened(double share) {
    return new Side(name, pids, seconds -> step.run(share * seconds));
  }

  /** A load that runs for about so long. */
  interface Step {
    Turn run(double seconds) throws Exception;
  }
}
