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
 * Grows a cluster from three nodes to nine under load. Then new clusters of three, six and nine
 * nodes take turns, in which each node may use the same share of a core, so that it stands for a
 * small machine of its own. The sizes run side by side, because the speed of a shared machine
 * changes by a third from one minute to the next. The grown cluster is not one of them, because its
 * code for puts would be warmer than theirs.
 */
final class ScaleOutPart {
  /** Nine such shares leave one of two cores to the client and the idle clusters. */
  private static final double CORES_A_NODE = 0.1;

  private static final int STEP = 3;
  private static final int HEAP_MIB = 512;
  private static final int OUTSTANDING_A_NODE = 340;

  /** A node that waits for its share of a core must not look dead. */
  private static final String SETTINGS = "raft: {heartbeat: 200ms, election: 2s-4s}";

  /** The nodes of a cluster compile on the same cores, so each of them needs its own time. */
  private static final int WARM_SECONDS_A_NODE = 16;

  /** The load during the growth is this part of what three nodes can do without limits. */
  private static final int CALM_SHARE = 8;

  private static final int TURN_SECONDS = 4;
  private static final int FELT_TURN_SECONDS = 2;

  private final Lab lab;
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
  private double calmRate = Double.NaN;

  /** The figures of one size. */
  private record Size(int nodes, Turns puts, Turns gets) {}

  private ScaleOutPart(Lab lab) {
    this.lab = lab;
  }

  static void measure(Lab lab, Section section) throws Exception {
    new ScaleOutPart(lab).measure(section);
  }

  private void measure(Section section) throws Exception {
    // A machine that cannot limit the nodes says so before anything starts.
    new ControlGroup("cpu", "trial").close();
    lab.driver.attempt("The growth", this::growUnderLoad);
    lab.site().clear();
    List<Store> stores = new ArrayList<>();
    for (int nodes = Servers.FIRST_NODES; nodes <= Servers.NODES_MAX; nodes += STEP) {
      stores.add(start(nodes, nodes + " nodes").store());
    }
    compare(stores);
    write(section);
  }

  private void growUnderLoad() throws Exception {
    Servers growing = start(Servers.FIRST_NODES, "growing");
    warm(growing.store());
    calmRate = lab.driver.once(growing.store(), Load.PUT_MANY, TURN_SECONDS).rate() / CALM_SHARE;
    // A paced load takes the code down other paths than a full one.
    lab.driver.steady(growing.store(), Load.PUT_MANY, calmRate, TURN_SECONDS);
    Turns calm = new Turns();
    for (int round = 0; round < lab.rounds; round++) {
      calm.reports()
          .add(lab.driver.steady(growing.store(), Load.PUT_MANY, calmRate, FELT_TURN_SECONDS));
    }
    addFelt(Servers.FIRST_NODES + ", before", "", calm);
    for (int nodes = Servers.FIRST_NODES; nodes < Servers.NODES_MAX; nodes += STEP) {
      grow(growing, nodes);
    }
  }

  private Servers start(int nodes, String name) throws Exception {
    Servers servers = new Servers(lab.site(), name, lab.release, HEAP_MIB, SETTINGS);
    for (int node = Servers.FIRST_NODES + 1; node <= nodes; node++) {
      servers.launch(node);
    }
    servers.awaitBalance();
    lab.driver.preload(servers.store(), Load.PUT_MANY);
    return servers;
  }

  private void grow(Servers servers, int from) throws Exception {
    Store store = servers.store();
    long start = System.nanoTime();
    for (int node = from + 1; node <= from + STEP; node++) {
      servers.launch(node);
    }
    Future<?> growth = Driver.start("growth", servers::awaitBalance);
    Turns turns = new Turns();
    List<Figure.Point> curve = new ArrayList<>();
    do {
      LoadReport turn = lab.driver.steady(store, Load.PUT_MANY, calmRate, FELT_TURN_SECONDS);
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

  /** With only its share of a core, a node would compile for many minutes. */
  private void warm(Store store) throws Exception {
    int nodes = store.servers().size();
    Text.say("warming %d nodes up", nodes);
    for (int seconds = 0; seconds < nodes * WARM_SECONDS_A_NODE; seconds += 2 * TURN_SECONDS) {
      lab.driver.steady(store, load(Workload.PUT, store), 0, TURN_SECONDS);
      lab.driver.steady(store, load(Workload.GET, store), 0, TURN_SECONDS);
    }
  }

  private void compare(List<Store> stores) throws Exception {
    for (Store store : stores) {
      warm(store);
    }
    for (ProcessHandle node : stores.stream().flatMap(store -> store.servers().stream()).toList()) {
      ControlGroup share = lab.site().ownAfterProcesses(new ControlGroup("cpu", "" + node.pid()));
      share.add(node.pid());
      share.limitCpu(CORES_A_NODE);
    }
    Results puts = turns(stores, Workload.PUT);
    Results gets = turns(stores, Workload.GET);
    for (Store store : stores) {
      sizes.add(
          new Size(
              store.servers().size(),
              puts.of(store, load(Workload.PUT, store)),
              gets.of(store, load(Workload.GET, store))));
    }
  }

  /**
   * The first turns do not count, because the nodes still compile and write checkpoints in them.
   */
  private Results turns(List<Store> stores, Workload workload) {
    List<Driver.Trial> trials =
        stores.stream().map(store -> new Driver.Trial(store, load(workload, store))).toList();
    lab.driver.turns(trials, TURN_SECONDS / 2.0);
    return lab.driver.turns(trials, TURN_SECONDS);
  }

  private static Load load(Workload workload, Store store) {
    return Load.of(workload, store.servers().size() * OUTSTANDING_A_NODE);
  }

  private void write(Section section) throws IOException {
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
    Table use = new Table("nodes", "share used by puts, %", "by gets, %");
    Size first = sizes.get(0);
    for (Size size : sizes) {
      boolean isFirst = size.nodes() == first.nodes();
      rates.row(
          size.nodes(),
          size.puts().rate(),
          isFirst ? "" : size.puts().rates().over(first.puts().rates()),
          size.gets().rate(),
          isFirst ? "" : size.gets().rates().over(first.gets().rates()));
      use.row(size.nodes(), used(size, size.puts()), used(size, size.gets()));
    }
    section.add(rates);
    section.add("While the cluster grew, a client started {} puts a second:", calmRate);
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
