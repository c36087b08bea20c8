package io.flotilla.bench.simulation.cluster;

/** The calls that clients make in a random run. Each mix has its own series of seeds. */
public enum Mix {
  /** Calls on single keys, and scans. */
  PLAIN(""),

  /** A {@link TransactionWorkload} takes the place of half the clients. */
  TRANSACTIONS(" --transactions");

  /** Selects the mix in the command. */
  final String option;

  Mix(String option) {
    this.option = option;
  }
}
