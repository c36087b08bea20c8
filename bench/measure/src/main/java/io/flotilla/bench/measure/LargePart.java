package io.flotilla.bench.measure;

import io.flotilla.bench.measure.Growth.Stage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.ToDoubleFunction;

/**
 * One node with much data, beside RocksDB and the previous release. The stores cannot take turns,
 * because each goes on merging after its turn.
 */
final class LargePart {
  static final double GIGABYTES_DEFAULT = 5;

  private static final double GB = 1e9;
  private static final double MB = 1e6;
  private static final int LARGE_VALUE_BYTES = 64 << 10;
  private static final int LARGE_OUTSTANDING = 64;

  /** A server needs this much memory with its smallest heap, and some page cache. */
  private static final long LIMIT_BYTES_MIN = 640L << 20;

  private static final int LIMITED_HEAP_MIB = 256;
  private static final int HOT_KEYS = 100;
  private static final int COLD_OUTSTANDING = 16;
  private static final double LIMITED_SECONDS = 5;

  private LargePart() {}

  static void measure(Lab lab, Section section) throws Exception {
    if (lab.gigabytes != GIGABYTES_DEFAULT) {
      section.signWith("--gigabytes " + lab.gigabytes);
    }
    lab.discardCluster();
    long all = Math.max(10L * HOT_KEYS, lab.sized((int) (lab.gigabytes * GB / Documents.BYTES)));
    // What may fail to build comes before the long load.
    Release previous = Release.previous(lab);
    String version = previous.version(lab.site());
    Growth peer = new Growth(lab, new Rocks(lab));
    List<Stage> theirs = List.of(peer.growTo(all / 10), peer.growTo(all));
    lab.site().clear();

    SoloNode node = new SoloNode(lab.site(), "large", lab.release);
    Growth growth = new Growth(lab, node);
    List<Stage> ours = List.of(growth.growTo(all / 10), growth.growTo(all));
    section.add(stages(ours, theirs));
    limited(lab, section, node, growth, ours.get(1));
    lab.site().clear();

    Growth old = new Growth(lab, new SoloNode(lab.site(), "previous", previous));
    Timing oldLoad = old.load(all / 10);
    old.rest();
    Timing oldGets = old.gets();
    lab.site().clear();
    long values = Math.max(1, all / 5 * Documents.BYTES / LARGE_VALUE_BYTES);
    Table table = new Table("calls a second", "this version", "release " + version, "ratio");
    row(table, "puts of 1 KB", ours.get(0).load(), oldLoad);
    row(table, "random gets of 1 KB", ours.get(0).gets(), oldGets);
    row(
        table,
        "puts of 64 KiB",
        largePuts(lab, lab.release, values),
        largePuts(lab, previous, values));
    section.add(
        "Beside the previous release, with {} GB of documents, and twice as much of large values:",
        gigabytes(ours.get(0)));
    section.add(table);
  }

  private static Table stages(List<Stage> ours, List<Stage> theirs) {
    List<String> columns = new ArrayList<>(List.of("figure"));
    for (Stage stage : ours) {
      columns.addAll(List.of("Flotilla, " + Text.of(gigabytes(stage)) + " GB", "RocksDB", "ratio"));
    }
    Table table = new Table(columns.toArray(String[]::new));
    record Figure(String name, ToDoubleFunction<Stage> of) {}
    for (Figure figure :
        List.of(
            new Figure("on disk at rest, GB", stage -> stage.diskBytes() / GB),
            new Figure("written to the disk, GB", stage -> stage.writtenBytes() / GB),
            new Figure("puts a second", stage -> stage.load().rate()),
            new Figure("longest put, ms", stage -> stage.load().longestMillis()),
            new Figure("log at the crash, MB", stage -> stage.logBytes() / MB),
            new Figure("read by the cold start, MB", stage -> stage.startBytes() / MB),
            new Figure("cold start, s", Stage::startSeconds),
            new Figure("random gets a second", stage -> stage.gets().rate()))) {
      List<Object> cells = new ArrayList<>(List.of(figure.name));
      for (int i = 0; i < ours.size(); i++) {
        double our = figure.of.applyAsDouble(ours.get(i));
        double their = figure.of.applyAsDouble(theirs.get(i));
        cells.addAll(List.of(our, their, our / their));
      }
      table.row(cells.toArray());
    }
    return table;
  }

  /** Starts the node again with a tenth of its files as memory. */
  static void limited(Lab lab, Section section, SoloNode node, Growth growth, Stage stage)
      throws Exception {
    long bytes = Math.max(LIMIT_BYTES_MIN, stage.diskBytes() / 10);
    ControlGroup limit;
    try {
      limit = lab.site().ownAfterProcesses(new ControlGroup("memory", "large"));
      limit.limitMemory(bytes);
    } catch (IOException refused) {
      section.add("Gets with little memory were not measured: {}.", Text.reason(refused));
      return;
    }
    node.stop();
    Linux.evict(lab.site(), node.directory());
    node.launch(LIMITED_HEAP_MIB);
    limit.add(node.pid());
    node.awaitService();
    // This warms up the code and fills the memory.
    growth.getsAmong(stage.documents(), COLD_OUTSTANDING, 2 * LIMITED_SECONDS);
    growth.getsAmong(HOT_KEYS, 1, LIMITED_SECONDS);
    Timing alone = growth.getsAmong(HOT_KEYS, 1, LIMITED_SECONDS);
    FutureTask<Timing> cold =
        new FutureTask<>(
            () -> growth.getsAmong(stage.documents(), COLD_OUTSTANDING, LIMITED_SECONDS));
    new Thread(cold, "cold gets").start();
    Timing beside = growth.getsAmong(HOT_KEYS, 1, LIMITED_SECONDS);
    Table table = new Table("gets", "calls a second", "p99, ms");
    table.row("of " + HOT_KEYS + " keys, 1 outstanding", alone.rate(), alone.p99Millis());
    table.row("the same, beside the next row", beside.rate(), beside.p99Millis());
    table.row(
        "of all keys, " + COLD_OUTSTANDING + " outstanding",
        cold.get().rate(),
        cold.get().p99Millis());
    section.add(
        "With {} MB of memory for the server and its page cache, and files of {} times that size:",
        bytes / MB,
        (double) stage.diskBytes() / bytes);
    section.add(table);
  }

  /** Fills a new node with values that do not compress, after a few keys have warmed it up. */
  static Timing largePuts(Lab lab, Release release, long count) throws Exception {
    Text.say("putting %,d large values", count);
    SoloNode node = new SoloNode(lab.site(), "values", release);
    node.start();
    lab.driver.warm(
        "large puts",
        node.pid(),
        seconds ->
            Timing.ofSeconds(seconds, LARGE_OUTSTANDING, i -> putLarge(node, ~(i % HOT_KEYS))));
    Timing puts = Timing.ofCalls(count, LARGE_OUTSTANDING, i -> putLarge(node, i));
    lab.site().clear();
    return puts;
  }

  private static CompletableFuture<?> putLarge(SoloNode node, long number) {
    return node.client().put(Documents.key(number), Driver.value(LARGE_VALUE_BYTES, (int) number));
  }

  private static void row(Table table, String name, Timing ours, Timing old) {
    table.row(name, ours.rate(), old.rate(), ours.rate() / old.rate());
  }

  private static double gigabytes(Stage stage) {
    return stage.documents() * Documents.BYTES / GB;
  }
}
