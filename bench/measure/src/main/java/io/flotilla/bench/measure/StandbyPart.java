package io.flotilla.bench.measure;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;

/** How far a standby is behind under a third of its primary's highest rate of puts. */
final class StandbyPart {
  private static final double SECONDS = 45;
  private static final long SAMPLE_MILLIS = 100;

  private StandbyPart() {}

  static void measure(Lab lab, Section section) throws Exception {
    lab.discardCluster();
    Cluster primary =
        new Cluster(lab.site(), "primary", lab.release, false, /* keepsHistory= */ true);
    lab.driver.warm(primary.store, List.of(Load.PUT_MANY));
    double highest = lab.driver.once(primary.store, Load.PUT_MANY, 3).rate();
    Cluster standby = new Cluster(lab.site(), "standby", lab.release, false);
    String command = lab.release.command().toString();
    String target = "--endpoints=" + String.join(",", standby.config.endpoints());
    String source = "--from=" + String.join(",", primary.config.endpoints());
    lab.site().start("mirror", new ProcessBuilder(command, "mirror", source, target));
    lab.site().await("the first copy is done", () -> moment(standby) > 0);

    // This warms the standby and the mirror up.
    lab.driver.paced(primary.store, Load.PUT_MANY, highest / 3, SECONDS);
    long warm = System.currentTimeMillis();
    lab.site().await("the standby has caught up", () -> moment(standby) >= warm);
    List<Double> lags = new ArrayList<>();
    FutureTask<Turns> load =
        new FutureTask<>(
            () -> lab.driver.paced(primary.store, Load.PUT_MANY, highest / 3, SECONDS));
    new Thread(load, "load").start();
    do {
      long moment = moment(standby);
      if (moment == 0) {
        throw new IOException("the mirror has met a gap; see " + lab.logs.resolve("mirror.log"));
      }
      lags.add((System.currentTimeMillis() - moment) / 1e3);
      Thread.sleep(SAMPLE_MILLIS);
    } while (!load.isDone());
    double rate = load.get().rate();

    long start = System.nanoTime();
    lab.site().run("promote", command, "ctl", "promote", target);
    Table table =
        new Table(
            "puts a second",
            "share of the highest rate",
            "median lag, s",
            "longest lag, s",
            "promotion, s");
    table.row(
        rate,
        rate / highest,
        Turns.median(lags, lag -> lag),
        Collections.max(lags),
        Driver.secondsSince(start));
    section.add(table);
  }

  /** The moment of its primary that a standby has recorded; 0 during a full copy. */
  static long moment(Cluster standby) {
    return standby.client.reservations().first().join().getMomentMs();
  }
}
