package io.flotilla.base;

/**
 * Receives metrics. The server exports them; the simulator asserts on them.
 *
 * <p>Names follow Prometheus: {@code flotilla_<subsystem>_<name>_<unit>}, in base units. Any
 * thread.
 */
public interface Meter {
  /** Discards all values. */
  Meter NONE =
      new Meter() {
        @Override
        public void count(String name, long increment) {}

        @Override
        public void gauge(String name, double value) {}

        @Override
        public void observe(String name, double value) {}
      };

  /** Adds to a counter. */
  void count(String name, long increment);

  /** Sets a value that goes up and down. */
  void gauge(String name, double value);

  /** Records one sample of a distribution. */
  void observe(String name, double value);
}
