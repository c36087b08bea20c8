package io.flotilla.bench.measure;

import io.flotilla.bench.load.Target;
import java.util.List;

/**
 * A running store and one way to call it.
 *
 * @param name its label in tables
 * @param pids the processes whose processor time counts
 */
record Store(String name, List<Long> pids, Target client) {
  /** The same servers, called by another client. */
  Store through(String label, Target other) {
    return new Store(label, pids, other);
  }
}
