package io.flotilla.bench.measure;

import io.flotilla.bench.load.Crowd;
import io.flotilla.bench.load.Protocol;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.PlacementResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Two nodes in one process against two processes, with the same heap in total. */
final class SiblingsPart {
  private static final int NODES = 2;
  private static final int NODE_HEAP_MIB = 1_024;
  private static final List<Load> LOADS = List.of(Load.PUT_MANY, Load.GET_MANY);

  private SiblingsPart() {}

  static void measure(Lab lab, Section section) throws Exception {
    Store apart = start(lab, "two processes", 1);
    Store together = start(lab, "one process", NODES);
    Results results = lab.driver.compare(Driver.trials(List.of(apart, together), LOADS));
    Table table = new Table("two nodes", apart.name(), together.name(), "ratio");
    row(table, "most memory, MiB", peakMib(apart), peakMib(together));
    row(
        table,
        "compiling, s",
        Linux.compilerSeconds(apart.servers()),
        Linux.compilerSeconds(together.servers()));
    for (Load load : LOADS) {
      Sample two = results.of(apart, load).rates();
      Sample one = results.of(together, load).rates();
      table.row(load + ", calls a second", two.median(), one.median(), one.over(two));
    }
    section.add(table);
  }

  private static void row(Table table, String figure, double apart, double together) {
    table.row(figure, apart, together, together / apart);
  }

  private static double peakMib(Store store) {
    return store.servers().stream().mapToDouble(server -> Linux.peakMib(server.pid())).sum();
  }

  private static Store start(Lab lab, String name, int count) throws Exception {
    Site site = lab.site();
    int base = Site.freeBase(0, 1, 10, 11, 20, 21);
    String address = Site.HOST + ":" + base;
    List<ProcessHandle> servers = new ArrayList<>();
    for (int place = 0; place < NODES; place += count) {
      servers.add(launch(lab, base, place, count));
    }
    site.await("the servers listen", () -> Site.isListening(base) && Site.isListening(base + 1));
    site.run(
        "init", "" + lab.release.command(), "init", "--controllers=1=" + address, "--replicas=1");
    ClientConfig config = ClientConfig.of(List.of(address));
    try (FlotillaClient admin = FlotillaClient.connect(config)) {
      site.await(
          "both nodes have their groups",
          () -> {
            PlacementResponse placement = admin.admin().placement().join();
            return placement.getBalanced() && placement.getNodesCount() == NODES;
          });
    }
    return new Store(name, servers, site.own(new Crowd(1, Protocol.LIBRARY, config)).targets());
  }

  private static ProcessHandle launch(Lab lab, int base, int place, int count) throws IOException {
    String name = "siblings-" + count + "-" + place;
    Path home = lab.site().directory(name).toAbsolutePath();
    Path file =
        Files.write(
            home.resolve("node.yaml"),
            List.of(
                "node:",
                "  id: " + (1 + place),
                "  count: " + count,
                "  dir: " + home.resolve("data"),
                "listen:",
                "  client: " + Site.HOST + ":" + (base + place),
                "  admin: " + Site.HOST + ":" + (base + 10 + place),
                "  peer: " + Site.HOST + ":" + (base + 20 + place),
                "controllers: [1=" + Site.HOST + ":" + base + "]"));
    ProcessBuilder command =
        new ProcessBuilder("" + lab.release.command(), "server", "--config=" + file);
    // Compiler threads must stay, so that their processor time can be summed up.
    String options = " -Xmx" + count * NODE_HEAP_MIB + "m -XX:-UseDynamicNumberOfCompilerThreads";
    command.environment().merge("JDK_JAVA_OPTIONS", options, String::concat);
    return lab.site().start("flotilla-" + name, command).toHandle();
  }
}
