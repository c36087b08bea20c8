package io.flotilla.bench.measure;

import io.flotilla.bench.page.Axis;
import io.flotilla.bench.page.Figure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Changes one size of the shared cluster at a time, so the loads cannot take turns. */
final class SizeParts {
  /** Long enough to include a share of checkpoints and merges. */
  private static final double PUT_SECONDS_A_ROUND = 1.5;

  private static final double GET_SECONDS_A_ROUND = 0.5;
  private static final int LARGE_VALUES = 2_000;

  private SizeParts() {}

  /** Prepares the cluster for a size, and returns the load of puts to measure it with. */
  private interface Step {
    Load prepare(int size) throws Exception;
  }

  static void groups(Lab lab, Section section) throws Exception {
    Cluster cluster = warm(lab);
    Step resize =
        groups -> {
          cluster.resize(groups);
          cluster.spreadLeaders();
          return Load.PUT_MANY;
        };
    series(lab, section, "groups", lab.isSmoke ? List.of(6, 8) : List.of(16, 64, 256), resize);
    cluster.resize(Cluster.GROUPS);
    cluster.spreadLeaders();
  }

  static void values(Lab lab, Section section) throws Exception {
    warm(lab);
    Step values = bytes -> Load.PUT_MANY.over(lab.sized(LARGE_VALUES), bytes);
    series(lab, section, "value bytes", List.of(1 << 10, 8 << 10, 64 << 10), values);
  }

  private static Cluster warm(Lab lab) throws Exception {
    lab.driver.warm(lab.cluster().store, List.of(Load.PUT_MANY, Load.GET_MANY));
    return lab.cluster();
  }

  private static void series(Lab lab, Section section, String name, List<Integer> sizes, Step step)
      throws Exception {
    Store store = lab.cluster().store;
    Table table = Results.throughput(name);
    List<Figure.Point> puts = new ArrayList<>();
    List<Figure.Point> gets = new ArrayList<>();
    for (int size : sizes) {
      Text.say("%s: %,d", name, size);
      Load load = step.prepare(size);
      Load reads = Load.GET_MANY.over(load.keys(), load.valueBytes());
      // Each size takes the servers down new paths, which are not compiled yet.
      lab.driver.warm(store, List.of(load, reads));
      Turns put = lab.driver.once(store, load, PUT_SECONDS_A_ROUND * lab.rounds);
      Turns get = lab.driver.once(store, reads, GET_SECONDS_A_ROUND * lab.rounds);
      Results.addRow(table, size, put, get);
      puts.add(Section.point(size, put.serverMicros()));
      gets.add(Section.point(size, get.serverMicros()));
    }
    section.add(table);
    Axis across = Axis.through(sizes.stream().map(Integer::doubleValue).toList());
    Map<String, List<Figure.Point>> curves = new TreeMap<>(Map.of("put", puts, "get", gets));
    section.plot(name.replace(' ', '-'), "By " + name, "server CPU of a call, µs", across, curves);
  }
}
