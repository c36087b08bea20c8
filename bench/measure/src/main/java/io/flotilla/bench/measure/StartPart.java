package io.flotilla.bench.measure;

/** Puts on servers that were just started. They then become the shared cluster. */
final class StartPart {
  private static final int STEP_SECONDS = 5;
  private static final int SECONDS = 40;

  private StartPart() {}

  static void measure(Testbed testbed, Section section) throws Exception {
    testbed.discard(Setup.PLAIN);
    Store store = testbed.coldCluster(Setup.PLAIN).store();
    Table table =
        new Table("seconds of load", "puts a second", "p99, ms", "cores used by compilers");
    for (int from = 0; from < SECONDS; from += STEP_SECONDS) {
      long start = System.nanoTime();
      double compiled = Linux.compilerSeconds(store.pids());
      Turn turn = testbed.driver.run(store, Load.PUT_MANY, testbed.seconds(STEP_SECONDS));
      double cores = (Linux.compilerSeconds(store.pids()) - compiled) / Driver.secondsSince(start);
      table.row(from + " to " + (from + STEP_SECONDS), turn.rate(), turn.p99Millis(), cores);
    }
    section.add(table);
  }
}
