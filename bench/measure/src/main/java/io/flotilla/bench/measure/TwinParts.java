package io.flotilla.bench.measure;

import java.util.List;

/** Compares another cluster with the shared one. The part {@code peers} has that one's rates. */
final class TwinParts {
  private TwinParts() {}

  static void release(Testbed lab, Section section) throws Exception {
    Release other = Release.in(lab.options.previous.orElseThrow());
    String version = other.version(lab.site());
    Store old = new Servers(lab.site(), other, Setup.PLAIN.named("release " + version)).store();
    lab.warm(old);
    Table table = new Table("load", "calls a second, times those of " + old.name());
    for (Load load : List.of(Load.PUT_MANY, Load.GET_MANY, Load.PUT_ONE, Load.GET_ONE)) {
      table.row(load, ratio(lab, lab.cluster().store(), old, load));
    }
    section.add(table);
  }

  static void tls(Testbed lab, Section section) throws Exception {
    Store plain = lab.cluster().store();
    Store secure = lab.start(Setup.SECURE).store();
    lab.warm(secure);
    Table table = new Table("load", "calls a second with TLS, times those without");
    for (Load load : List.of(Load.PUT_MANY, Load.GET_MANY)) {
      table.row(load, ratio(lab, secure, plain, load));
    }
    section.add(table);
  }

  private static Ratio ratio(Testbed lab, Store store, Store base, Load load) throws Exception {
    List<Turns> turns =
        lab.driver.compare(List.of(store, base), load, TurnSchedule.ofRates(6, 0.4, 20));
    return turns.get(0).over(turns.get(1));
  }
}
