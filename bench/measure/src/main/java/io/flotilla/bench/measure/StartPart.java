package io.flotilla.bench.measure;

import io.flotilla.bench.load.LoadReport;
import io.flotilla.bench.page.Axis;
import io.flotilla.bench.page.Figure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/** Puts on servers as they are shipped: just started, warm, and while one of them restarts. */
final class StartPart {
  private static final Load LOAD = Load.PUT_MANY;
  private static final int STEP_SECONDS = 10;
  private static final int SECONDS = 50;
  private static final int CLIENT_WARM_SECONDS = 15;
  private static final int WARM_SECONDS_MAX = 75;
  private static final int TURN_SECONDS = 3;
  private static final int CALM_TURN_SECONDS = 5;
  private static final int RESTART_SECONDS = 60;

  private final Lab lab;
  private final Section section;
  private final Table steps =
      new Table(
          "servers", "seconds of load", "puts a second", "p99, ms", "cores used by compilers");
  private final Map<Store, Turns> cold = new LinkedHashMap<>();

  private StartPart(Lab lab, Section section) {
    this.lab = lab;
    this.section = section;
  }

  static void measure(Lab lab, Section section) throws Exception {
    new StartPart(lab, section).measure();
  }

  private void measure() throws Exception {
    // Otherwise the first cluster would pay for the compiling of the client.
    Servers spare = new Servers(lab.site(), "spare", lab.release);
    lab.driver.once(spare.store(), LOAD, CLIENT_WARM_SECONDS);
    spare.site.clear();

    Servers ours = new Servers(lab.site(), lab.nameOf(lab.release), lab.release);
    Store store = ours.store();
    Turns first = firstSeconds(store);
    List<Servers> others = new ArrayList<>();
    for (Release release : lab.earlier()) {
      lab.driver.attempt(
          "The start of the previous release",
          () -> {
            others.add(new Servers(lab.site(), lab.nameOf(release), release));
            firstSeconds(others.get(0).store());
          });
    }
    List<Driver.Trial> trials = Driver.trials(List.copyOf(cold.keySet()), List.of(LOAD));
    Results warm = lab.driver.survey(trials, WARM_SECONDS_MAX, TURN_SECONDS);
    others.forEach(servers -> servers.site.clear());

    section.into(Section.DETAILS);
    section.add(steps);
    section.add(comparison(store, warm));
    section.into(Section.MAIN);
    plot(first);
    double warmRate = warm.of(store, LOAD).rate();
    section.add(
        "The servers did {} puts a second in their first {} s, and {} when they were warm.",
        mean(first),
        SECONDS,
        warmRate);
    lab.driver.attempt("The restart", () -> restart(ours, warmRate / 2));
  }

  private Turns firstSeconds(Store store) throws Exception {
    Turns all = new Turns();
    for (int from = 0; from < SECONDS; from += STEP_SECONDS) {
      long start = System.nanoTime();
      double compiled = Linux.compilerSeconds(store.servers());
      Turns turn = lab.driver.once(store, LOAD, STEP_SECONDS);
      double cores =
          (Linux.compilerSeconds(store.servers()) - compiled) / Driver.secondsSince(start);
      steps.row(
          store.name(),
          from + " to " + (from + STEP_SECONDS),
          turn.rate(),
          turn.p99Millis(),
          cores);
      all.reports().addAll(turn.reports());
    }
    cold.put(store, all);
    return all;
  }

  private Table comparison(Store ours, Results warm) {
    Table table =
        new Table(
            "servers",
            "puts a second, first " + SECONDS + " s",
            "this version, times that",
            "puts a second, warm",
            "this version, times that",
            "server CPU of a warm put, µs");
    double ourMean = mean(cold.getOrDefault(ours, new Turns()));
    cold.forEach(
        (store, first) -> {
          Turns turns = warm.of(store, LOAD);
          boolean isOurs = store.equals(ours);
          table.row(
              store.name(),
              mean(first),
              isOurs ? "" : (Object) (ourMean / mean(first)),
              turns.rate(),
              isOurs ? "" : warm.of(ours, LOAD).rates().over(turns.rates()),
              turns.serverMicros());
        });
    return table;
  }

  private void plot(Turns first) throws Exception {
    List<Figure.Point> rates = new ArrayList<>();
    for (LoadReport step : first.reports()) {
      rates.add(Section.point((rates.size() + 0.5) * STEP_SECONDS, step.opsPerSecond()));
    }
    section.plot(
        "start",
        "After a start",
        "calls a second",
        Axis.until(SECONDS, 6, "s"),
        Map.of("put", rates));
  }

  /** The minute is one turn, because a median of shorter ones would hide its worst seconds. */
  private void restart(Servers servers, double rate) throws Exception {
    Store store = servers.store();
    // A paced load takes the code down other paths than a full one.
    lab.driver.steady(store, LOAD, rate, CALM_TURN_SECONDS);
    Turns before = new Turns();
    for (int round = 0; round < lab.rounds; round++) {
      before.reports().add(lab.driver.steady(store, LOAD, rate, CALM_TURN_SECONDS));
    }
    Future<?> restart = Driver.start("restart", () -> servers.restart(Servers.FIRST_NODES));
    Turns after = new Turns(List.of(lab.driver.steady(store, LOAD, rate, RESTART_SECONDS)));
    restart.get();
    Table table =
        new Table(
            Text.of(rate) + " puts a second",
            "p50, ms",
            "p99, ms",
            "p99, times that before",
            "slowest put, ms",
            "failed puts");
    table.row(
        "before",
        before.p50Millis(),
        before.p99Millis(),
        "",
        before.longestMillis(),
        before.failed());
    table.row(
        "in the minute of a restart",
        after.p50Millis(),
        after.p99Millis(),
        after.p99s().over(before.p99s()),
        after.longestMillis(),
        after.failed());
    section.add(table);
  }

  private static double mean(Turns steps) {
    return steps.reports().stream().mapToDouble(LoadReport::opsPerSecond).average().orElseThrow();
  }
}
