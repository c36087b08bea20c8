package io.flotilla.bench.measure;

import io.flotilla.bench.load.Target;
import java.util.List;

/**
 * A running store and one way to call it.
 *
 * @param name its label in tables
 * @param pids the processes whose processor time counts
 * @param clients they share the outstanding calls of a load
 */
record Store(String name, List<Long> pids, List<Target> clients) {
  /** The same servers, called by another client. */
  Store through(String label, Target client) {
    return new Store(label, pids, List.of(client));
  }

  Target client() {
    return clients.get(0);
  }
}
