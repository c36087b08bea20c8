package io.flotilla.bench.load;

/** Measures loads one after the other. */
public interface Trials {
  /** Blocks until the load has ended. */
  Trial measure(LoadConfig load) throws InterruptedException;
}
