package io.flotilla.bench.measure;

import io.flotilla.bench.load.LoadReport;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.page.Axis;
import io.flotilla.bench.page.Figure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * Grows a cluster from three nodes to nine. While a size is measured, each node may use the same
 * share of a core, so that it stands for a small machine of its own.
 */
final class ScaleOutPart {
  /** Nine such shares leave a third of two cores to the client. */
  private static final double CORES_A_NODE = 0.15;

  private static final int STEP = 3;
  private static final int HEAP_MIB = 768;
  private static final int OUTSTANDING_A_NODE = 340;

  /** A node that waits for its share of a core must not look dead. */
  private static final String SETTINGS = "raft: {heartbeat: 200ms, election: 2s-4s}";

  private static final int WARM_TURNS = 6;
  private static final int WARM_TURN_SECONDS = 5;
  private static final int TURN_SECONDS = 4;
  private static final int FELT_TURN_SECONDS = 2;

  private final Lab lab;
  private final List<ControlGroup> shares = new ArrayList<>();
  private final List<Size> sizes = new ArrayList<>();
  private final Map<String, List<Figure.Point>> latencies = new LinkedHashMap<>();
  private final Table felt =
      new Table(
          "nodes",
          "balanced after, s",
          "p99, ms",
          "worst p99, ms",
          "slowest put, ms",
          "failed puts");

  /**
   * The figures of one size.
   *
   * @param compiling the part of the nodes' shares that their compilers took
   */
  private record Size(int nodes, Turns puts, Turns gets, double compiling) {}

  private ScaleOutPart(Lab lab) {
    this.lab = lab;
  }

  static void measure(Lab lab, Section section) throws Exception {
    new ScaleOutPart(lab).measure(section);
  }

  private void measure(Section section) throws Exception {
    // A machine that cannot limit the nodes says so before anything starts.
    for (int node = 1; node <= Servers.NODES_MAX; node++) {
      ControlGroup share = lab.site().ownAfterProcesses(new ControlGroup("cpu", "node" + node));
      share.freeCpu();
      shares.add(share);
    }
    Servers servers = new Servers(lab.site(), "scale-out", lab.release, HEAP_MIB, SETTINGS);
    lab.driver.preload(servers.store(), Load.PUT_MANY);
    measureSize(servers.store());
    double rate = sizes.get(0).puts().rate() / 2;
    // A paced load takes the code down other paths than a full one.
    lab.driver.steady(servers.store(), Load.PUT_MANY, rate, WARM_TURN_SECONDS);
    Turns calm = new Turns();
    for (int round = 0; round < lab.rounds; round++) {
      calm.reports()
          .add(lab.driver.steady(servers.store(), Load.PUT_MANY, rate, FELT_TURN_SECONDS));
    }
    addFelt(Servers.FIRST_NODES + ", before", "", calm);
    for (int nodes = Servers.FIRST_NODES; nodes < Servers.NODES_MAX; nodes += STEP) {
      int from = nodes;
      lab.driver.attempt("The growth from " + from + " nodes", () -> grow(servers, from, rate));
      lab.driver.attempt("The size " + (from + STEP), () -> measureSize(servers.store()));
    }
    write(section, rate);
  }

  private void grow(Servers servers, int from, double rate) throws Exception {
    Store store = servers.store();
    long start = System.nanoTime();
    for (int node = from + 1; node <= from + STEP; node++) {
      servers.launch(node);
    }
    Future<?> growth = Driver.start("growth", servers::awaitBalance);
    Turns turns = new Turns();
    List<Figure.Point> curve = new ArrayList<>();
    do {
      LoadReport turn = lab.driver.steady(store, Load.PUT_MANY, rate, FELT_TURN_SECONDS);
      turns.reports().add(turn);
      curve.add(new Figure.Point(Driver.secondsSince(start), turn.p99Micros() / 1e3, ""));
    } while (!growth.isDone());
    growth.get();
    String name = from + " to " + (from + STEP);
    double seconds = Driver.secondsSince(start);
    Text.say("%s nodes: balanced after %.0f s, %d puts failed", name, seconds, turns.failed());
    latencies.put(name + " nodes", curve);
    addFelt(name, seconds, turns);
  }

  private void addFelt(String name, Object seconds, Turns turns) {
    felt.row(
        name,
        seconds,
        turns.p99Millis(),
        turns.p99s().highest(),
        turns.longestMillis(),
        turns.failed());
  }

  private void measureSize(Store store) throws Exception {
    int nodes = store.servers().size();
    Load put = Load.of(Workload.PUT, nodes * OUTSTANDING_A_NODE);
    Load get = Load.of(Workload.GET, nodes * OUTSTANDING_A_NODE);
    Text.say("== %d nodes", nodes);
    // With only its share of a core, a node would compile for many minutes.
    for (int turn = 0; turn < WARM_TURNS; turn++) {
      lab.driver.steady(store, put, 0, WARM_TURN_SECONDS);
      lab.driver.steady(store, get, 0, WARM_TURN_SECONDS);
    }
    try {
      for (int node = 0; node < nodes; node++) {
        shares.get(node).add(store.servers().get(node).pid());
        shares.get(node).limitCpu(CORES_A_NODE);
      }
      lab.driver.steady(store, put, 0, TURN_SECONDS);
      lab.driver.steady(store, get, 0, TURN_SECONDS);
      long start = System.nanoTime();
      double compiled = Linux.compilerSeconds(store.servers());
      Results results =
          lab.driver.turns(Driver.trials(List.of(store), List.of(put, get)), TURN_SECONDS);
      double cores =
          (Linux.compilerSeconds(store.servers()) - compiled) / Driver.secondsSince(start);
      sizes.add(
          new Size(
              nodes, results.of(store, put), results.of(store, get), cores / nodes / CORES_A_NODE));
    } finally {
      for (ControlGroup share : shares) {
        share.freeCpu();
      }
    }
  }

  private void write(Section section, double rate) throws IOException {
    Map<String, List<Figure.Point>> curves = new LinkedHashMap<>();
    curves.put("gets", curve(Size::gets));
    curves.put("puts", curve(Size::puts));
    List<Double> ticks = sizes.stream().map(size -> (double) size.nodes()).toList();
    Axis across =
        new Axis(Servers.FIRST_NODES - 0.5, Servers.NODES_MAX + 0.5, false, ticks, "nodes");
    String title = "Scale-out, with " + CORES_A_NODE + " of a core for each node";
    section.plot("scale-out", title, "calls a second", across, curves);
    String times = "times " + Servers.FIRST_NODES + " nodes";
    Table rates = new Table("nodes", "puts a second", times, "gets a second", times);
    Table use = new Table("nodes", "share used by puts, %", "by gets, %", "by compilers, %");
    Size first = sizes.get(0);
    for (Size size : sizes) {
      boolean isFirst = size.nodes() == first.nodes();
      rates.row(
          size.nodes(),
          size.puts().rate(),
          isFirst ? "" : size.puts().rates().over(first.puts().rates()),
          size.gets().rate(),
          isFirst ? "" : size.gets().rates().over(first.gets().rates()));
      use.row(
          size.nodes(), used(size, size.puts()), used(size, size.gets()), 100 * size.compiling());
    }
    section.add(rates);
    section.add("While the cluster grew, a client started {} puts a second:", rate);
    section.add(felt);
    double end =
        latencies.values().stream()
            .flatMap(List::stream)
            .mapToDouble(Figure.Point::x)
            .max()
            .orElse(1);
    section.plot(
        "growing",
        "While the cluster grows",
        "p99 of a put, ms",
        Axis.until(end, 8, "s"),
        latencies);
    section.into(Section.DETAILS);
    section.add(use);
    section.into(Section.HEADLINE);
    section.add("![{}: calls a second](docs/images/scale-out.svg)", title);
  }

  private List<Figure.Point> curve(Function<Size, Turns> load) {
    return sizes.stream()
        .map(size -> Section.point(size.nodes(), load.apply(size).rate()))
        .filter(point -> Double.isFinite(point.y()))
        .toList();
  }

  /** Well below 100, something other than the nodes' shares has limited the rate. */
  private static double used(Size size, Turns turns) {
    return 100 * turns.rate() * turns.serverMicros() / 1e6 / size.nodes() / CORES_A_NODE;
  }
}
