package io.flotilla.bench.measure;

import java.util.List;

/**
 * Compares two clusters of Flotilla. Only ratios are shown, because the peers' part has the rest.
 */
final class RatioParts {
  private RatioParts() {}

  static void release(Lab lab, Section section) throws Exception {
    Release previous = Release.previous(lab);
    String version = previous.version(lab.site());
    Store old = withOwnLibrary(lab, new Cluster(lab.site(), "previous", previous, false), previous);
    Store current = withOwnLibrary(lab, lab.cluster(), lab.release);
    section.add("Each figure is this version's, divided by that of release {}.", version);
    section.add(ratios(lab, current, old, Load.BASIC));
  }

  static void tls(Lab lab, Section section) throws Exception {
    Store secure = new Cluster(lab.site(), "secure", lab.release, true).store;
    section.add("Each figure is that with TLS, divided by that without.");
    section.add(ratios(lab, secure, lab.cluster().store, List.of(Load.PUT_MANY, Load.GET_MANY)));
  }

  private static Store withOwnLibrary(Lab lab, Cluster cluster, Release release) throws Exception {
    IsolatedClient client =
        new IsolatedClient(
            release.load(LibraryCalls.class), String.join(",", cluster.config.endpoints()));
    return cluster.store.through("Flotilla " + release.version(lab.site()), lab.site().own(client));
  }

  private static Table ratios(Lab lab, Store store, Store base, List<Load> loads) throws Exception {
    Results results = lab.driver.compare(Driver.trials(List.of(store, base), loads));
    Table table = new Table("load", "calls a second", "p50", "p99", "server CPU", "client CPU");
    for (Load load : loads) {
      Turns above = results.of(store, load);
      Turns below = results.of(base, load);
      table.row(
          load,
          above.rates().over(below.rates()),
          above.p50s().over(below.p50s()),
          above.p99s().over(below.p99s()),
          above.serverCpu().over(below.serverCpu()),
          above.clientCpu().over(below.clientCpu()));
    }
    return table;
  }
}
