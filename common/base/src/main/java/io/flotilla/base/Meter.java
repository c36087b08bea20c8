package io.flotilla.base;

import java.util.function.DoubleConsumer;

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

  /** Adds to a counter that has one label. By default the label is ignored. */
  default void count(String name, String labelValue, long increment) {
    count(name, increment);
  }

  /** Sets a value that goes up and down. */
  void gauge(String name, double value);

  /** Sets a gauge that has one label. By default the value is discarded. */
  default void gauge(String name, String labelValue, double value) {}

  /** Records one sample of a distribution. */
  void observe(String name, double value);

  /** The same for hot paths: the name is looked up once, and the result takes the samples. */
  default DoubleConsumer histogram(String name) {
    return value -> observe(name, value);
  }
}
