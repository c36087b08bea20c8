package io.flotilla.bench.measure;

import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;

/** A writer that keeps a few puts outstanding, before an event and beside it. */
final class Bystander {
  static final Load LOAD = Load.of(Workload.PUT, 8);

  private static final int QUIET_MILLIS = 3_000;

  final Turns before = new Turns();
  final Turns during = new Turns();

  private final Lab lab;
  private final Store store;
  private final List<Double> durations = new ArrayList<>();

  Bystander(Lab lab, Store store) {
    this.lab = lab;
    this.store = store;
  }

  void quiet() throws Exception {
    Driver.Event nothing = () -> Thread.sleep(lab.sized(QUIET_MILLIS));
    before.reports().addAll(lab.driver.during(nothing, store, LOAD).reports());
  }

  void beside(Driver.Event event) throws Exception {
    Driver.Event timed = () -> durations.add(Driver.secondsOf(event));
    during.reports().addAll(lab.driver.during(timed, store, LOAD).reports());
  }

  /** How long the events took. */
  Sample seconds() {
    return new Sample(durations);
  }
}
