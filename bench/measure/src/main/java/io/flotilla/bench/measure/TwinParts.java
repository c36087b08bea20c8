package io.flotilla.bench.measure;

import io.flotilla.bench.stats.Ratio;
import java.util.List;

/** Compares another cluster with the shared one. The part {@code peers} has that one's rates. */
final class TwinParts {
  private TwinParts() {}

  static void release(Testbed testbed, Section section) throws Exception {
    Release other = Release.in(testbed.options.previous.orElseThrow());
    String version = other.version(testbed.scope());
    Store old =
        new Servers(testbed.scope(), other, Setup.PLAIN.named("release " + version)).store();
    testbed.warm(old);
    Table table = new Table("load", "calls a second, times those of " + old.name());
    for (Load load : List.of(Load.PUT_MANY, Load.GET_MANY, Load.PUT_ONE, Load.GET_ONE)) {
      table.row(load, ratio(testbed, testbed.cluster().store(), old, load));
    }
    section.add(table);
  }

  static void tls(Testbed testbed, Section section) throws Exception {
    Store plain = testbed.cluster().store();
    Store secure = testbed.start(Setup.SECURE).store();
    testbed.warm(secure);
    Table table = new Table("load", "calls a second with TLS, times those without");
    for (Load load : List.of(Load.PUT_MANY, Load.GET_MANY)) {
      table.row(load, ratio(testbed, secure, plain, load));
    }
    section.add(table);
  }

  private static Ratio ratio(Testbed testbed, Store store, Store base, Load load) throws Exception {
    List<Turns> turns =
        testbed.driver.compare(List.of(store, base), load, TurnSchedule.ofRates(6, 0.4, 20));
    return turns.get(0).over(turns.get(1));
  }
}
