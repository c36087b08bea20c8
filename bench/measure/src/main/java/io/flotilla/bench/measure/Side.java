package io.flotilla.bench.measure;

import java.util.List;

/**
 * One of the things that a {@link Comparison} compares.
 *
 * @param pids the servers that do its work; sides that share servers name the same list
 */
record Side(String name, List<Long> pids, Step step) {
  /** A load that runs for about so long. */
  interface Step {
    Turn run(double seconds) throws Exception;
  }
}
