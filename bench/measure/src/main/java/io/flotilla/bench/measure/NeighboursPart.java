package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Protocol;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** What a call costs beside a greedy client, in a worn store, and for a prefix without a tag. */
final class NeighboursPart {
  /** Scans are limited by node, so the small and the large ones use one tag. */
  static final String TAG = "{shop}/";

  private static final ByteString IMAGES = ByteString.copyFromUtf8(TAG + "image/");
  private static final ByteString SETTINGS = ByteString.copyFromUtf8(TAG + "setting/");
  private static final int IMAGE_ROWS = 6_000;
  private static final int IMAGE_BYTES = 10_000;
  private static final int PAGE_ROWS = 1_000;
  private static final int USERS = 20_000;
  private static final int VIDEOS = 24;
  private static final int VIDEO_BYTES = 1_000_000;

  /** The neighbour fills the queues in this time, before the measured client starts. */
  private static final double HEAD_START_SECONDS = 0.2;

  /** No store reaches this rate, so the load is a closed loop whose failures are only counted. */
  private static final double UNLIMITED = 10_000_000;

  /** A node paces its scans only while it also serves single keys. */
  private static final Load FEW_GETS = new Load(Workload.GET, 16, Load.KEYS, 0, 300);

  private final Testbed testbed;
  private final Servers cluster;
  private final Store modest;
  private final Store greedy;
  private final RatioTable rows = new RatioTable();
  private final AtomicLong failed = new AtomicLong();

  private NeighboursPart(Testbed testbed) throws Exception {
    this.testbed = testbed;
    this.cluster = testbed.cluster();
    this.modest = cluster.store();
    this.greedy = cluster.connect(testbed.scope(), "the neighbour", Protocol.LIBRARY, 1);
  }

  static void measure(Testbed testbed, Section section) throws Exception {
    new NeighboursPart(testbed).measure(section);
  }

  private void measure(Section section) throws Exception {
    WornStore worn = new WornStore(testbed, cluster, rows);
    UserOrders orders = new UserOrders(testbed, cluster, rows, testbed.sized(USERS));
    fill();
    worn.fill();
    orders.fill();
    // The rows of an old store are in files. The floods come later, because they cause merges.
    cluster.ctl("compact", "--wait");
    testbed.driver.attempt("Measuring the queues", worn::compareHeads);
    testbed.driver.attempt("Measuring the prefixes", orders::compare);
    compareScans();
    compareWriters();
    compareFloods(Load.PUT_ONE);
    compareFloods(Load.GET_ONE);
    testbed.driver.attempt("Measuring the removals", worn::compareRemovals);
    section.add(rows.table());
    section.add("{} calls of the neighbours failed.", failed.get());
  }

  private void fill() {
    Target client = modest.client();
    client.put(SETTINGS, SETTINGS).join();
    Driver.fill(
        testbed.sized(IMAGE_ROWS),
        256,
        i -> client.put(IMAGES.concat(LargeKeySet.key(i)), Driver.value(IMAGE_BYTES, i)));
    Driver.fill(VIDEOS, 4, i -> client.put(video(i), Driver.value(VIDEO_BYTES, i)));
  }

  private void compareScans() throws InterruptedException {
    Store one = PrefixReader.of("a scan of one row", modest, () -> SETTINGS, 1, 1);
    Side gets = testbed.driver.side(greedy, FEW_GETS);
    Side alone = beside("alone", one, Load.GET_ONE, gets);
    Side crowded = beside("beside pages", one, Load.GET_ONE, gets, pages(() -> IMAGES, 64));
    List<Turns> all =
        testbed.driver.compare(List.of(alone, crowded), TurnSchedule.ofLatencies(0, 15));
    rows.add(
        "a scan of one row beside 64 large pages", "alone", RatioTable.P50, all.get(1), all.get(0));
  }

  private void compareWriters() throws InterruptedException {
    Side videos = pages(() -> video(ThreadLocalRandom.current().nextInt(VIDEOS)), 200);
    Side alone = beside("alone", modest, Load.PUT_FEW);
    Side crowded = beside("beside scans", modest, Load.PUT_FEW, videos);
    List<Turns> all =
        testbed.driver.compare(
            List.of(alone, crowded), new TurnSchedule(4, 1, 36, Turn::p99Millis));
    rows.add(
        "8 puts beside 200 scans of 1 MB values", "alone", RatioTable.P99, all.get(1), all.get(0));
  }

  private void compareFloods(Load load) throws InterruptedException {
    Side usual = beside("beside 256 puts", modest, load, flood(greedy, Workload.PUT, 256));
    Side crowded = beside("beside 8,000 puts", modest, load, flood(greedy, Workload.PUT, 8_000));
    List<Turns> all =
        testbed.driver.compare(
            List.of(usual, crowded), new TurnSchedule(0, 1, 24, Turn::p50Millis));
    String call = "a " + load.workload().word() + " beside 8,000 outstanding puts";
    rows.add(call, "beside 256", RatioTable.P50, all.get(1), all.get(0));
  }

  private Side pages(Supplier<ByteString> prefix, int outstanding) {
    return flood(PrefixReader.of("pages", greedy, prefix, PAGE_ROWS, 1), Workload.GET, outstanding);
  }

  private Side flood(Store store, Workload workload, int outstanding) {
    return testbed.driver.side(store, Load.of(workload, outstanding).at(UNLIMITED));
  }

  private Side beside(String name, Store store, Load load, Side... neighbours) {
    String label = store.name() + ", " + load + ", " + name;
    return new Side(label, store.pids(), seconds -> turn(store, load, seconds, neighbours));
  }

  /** The neighbours start before the load, and go on until its last call is answered. */
  private Turn turn(Store store, Load load, double seconds, Side... neighbours) throws Exception {
    AtomicBoolean isOver = new AtomicBoolean();
    List<Future<?>> running = new ArrayList<>();
    for (Side each : neighbours) {
      Driver.Event calls =
          () -> {
            while (!isOver.get()) {
              failed.addAndGet(each.step().run(HEAD_START_SECONDS + seconds).failed());
            }
          };
      running.add(Driver.start("neighbour", calls));
    }
    try {
      Linux.MACHINE.sleep(HEAD_START_SECONDS);
      // A slow call that began in a ramp would fill the whole turn without being counted.
      return testbed.driver.run(store, load, 0, seconds);
    } finally {
      isOver.set(true);
      for (Future<?> each : running) {
        each.get();
      }
    }
  }

  /** Each has its own tag, so that all nodes have some. */
  private static ByteString video(int number) {
    return ByteString.copyFromUtf8("{video/" + number + "}/");
  }
}
