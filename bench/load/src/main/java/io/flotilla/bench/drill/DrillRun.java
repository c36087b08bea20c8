package io.flotilla.bench.drill;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Reasons;
import io.flotilla.bench.drill.history.HistoryCheck;
import io.flotilla.bench.drill.history.Judgement;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.bench.drill.report.Analysis;
import io.flotilla.bench.drill.report.DrillReport;
import io.flotilla.bench.drill.report.JunitXml;
import io.flotilla.bench.drill.report.ReportJson;
import io.flotilla.bench.drill.report.ReportPage;
import io.flotilla.bench.drill.report.WriteAudit;
import io.flotilla.bench.page.Origin;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.handoff.Futures;
import io.flotilla.sim.plan.Budget;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs one drill: loads keys, starts clients, runs the script, waits until the cluster has settled,
 * reads every key again, checks the history and reports. One thread, except for {@link #cancel}.
 */
public final class DrillRun {
  /** How many clients a drill has, unless its plan says otherwise. */
  public static final int CLIENTS = 64;

  private static final int KEYS = 4_000;
  private static final int IN_FLIGHT_MAX = 128;
  private static final long CALM_MILLIS = 2_000;
  private static final long POLL_MILLIS = 100;

  /** The deadline of a call that must succeed even on a very busy machine. */
  private static final Duration LOAD_MAX = Duration.ofMinutes(2);

  /** How long a cluster may take to serve again, beyond the pause that the budget allows. */
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(20);

  private static final String JSON = "report.json";
  private static final String PAGE = "report.html";
  public static final String JUNIT = "junit.xml";

  private final DrillScript drill;
  private final DrillSite site;
  private final Settings settings;
  private final Consumer<String> progress;
  private Optional<Thread> interruptible = Optional.empty();
  private volatile boolean isCancelled;

  /**
   * The settings of a drill.
   *
   * @param seconds how long the script runs
   * @param seed determines the script's choices, as far as real timing allows
   * @param directory receives the history and the report; created if missing
   */
  public record Settings(double seconds, long seed, Path directory, int clients, Budget budget) {}

  public DrillRun(DrillScript drill, DrillSite site, Settings settings, Consumer<String> progress) {
    this.drill = drill;
    this.site = site;
    this.settings = settings;
    this.progress = progress;
  }

  /**
   * Deletes the reports of an earlier run, which a build server would take for those of the next.
   */
  public static void clearReports(Path directory) throws IOException {
    for (String name : List.of(JSON, PAGE, JUNIT)) {
      Files.deleteIfExists(directory.resolve(name));
    }
  }

  /** Ends the steps early. The run still cleans up and reports. Any thread. */
  public synchronized void cancel() {
    isCancelled = true;
    interruptible.ifPresent(Thread::interrupt);
  }

  /**
   * Runs the drill.
   *
   * @throws IOException if the history or a report cannot be written
   * @throws UnfitCluster if the drill should not run on the user's cluster now
   */
  public DrillReport run(Origin origin) throws IOException {
    ClientConfig config = ClientConfig.of(site.endpoints()).withTls(site.tls());
    try (FlotillaClient operator = FlotillaClient.connect(config)) {
      if (!site.nodes().isEmpty()) {
        return runClients(origin, config, operator, Optional.empty());
      }
      String title = drill.word() + " of " + origin.date();
      try (Guest guest =
          new Guest(operator, title, drill.borrowsShards(), settings.seed(), progress)) {
        guest.arrive();
        return runClients(origin, config, operator, Optional.of(guest));
      }
    }
  }

  private DrillReport runClients(
      Origin origin, ClientConfig config, FlotillaClient operator, Optional<Guest> guest)
      throws IOException {
    String prefix =
        guest.map(Guest::prefix).orElse("drill-" + Long.toHexString(settings.seed()) + "/");
    int shards = new RetryingAdmin(operator.admin()).map().shardCount();
    SortedMap<String, String> keys = keys(prefix, shards);
    SplittableRandom random = new SplittableRandom(settings.seed());
    RecordedLoad.Habits habits =
        new RecordedLoad.Habits(
            drill.pace().thinkNanos(), random.nextLong(), prefix, drill.pace().isCrowded());
    Path history = Files.createDirectories(settings.directory()).resolve("history.jsonl");
    drill.preparation().accept(site, progress);
    try (FlotillaClient users = FlotillaClient.connect(config);
        RecordedLoad load = new RecordedLoad(users, keys, habits, history)) {
      // The same client loads the keys, so that its time to connect and log in is no pause.
      load(users.withDeadline(LOAD_MAX), keys);
      long end = System.nanoTime() + (long) (settings.seconds() * 1e9);
      DrillContext context =
          new DrillContext(site, operator.admin(), random, load, end, guest.flatMap(Guest::loan));
      load.start(settings.clients());
      boolean isWhole = play(context, operator, prefix);
      guest.flatMap(Guest::leave).ifPresent(context::doubt);
      DrillReport report = judge(origin, context, shards, isWhole);
      save(report);
      return report;
    }
  }

  /**
   * Runs the steps and the last checks, and ends the clients. Returns false if that was cut short.
   */
  private boolean play(DrillContext context, FlotillaClient operator, String prefix) {
    try {
      allowInterrupt();
      context.holdFully(CALM_MILLIS);
      progress.accept(settings.clients() + " clients run; " + drill.about());
      drill.steps().play(context);
      if (recovers(context, operator, prefix)) {
        checkLast(context, operator, prefix);
      }
      return true;
    } catch (IOException | RuntimeException failure) {
      context.doubt(
          isCancelled
              ? "the drill was cancelled by a signal"
              : "the drill was aborted: " + Reasons.of(Futures.causeOf(failure)));
      return false;
    } finally {
      forbidInterrupt();
      context.load().abandon();
    }
  }

  private synchronized void allowInterrupt() {
    interruptible = Optional.of(Thread.currentThread());
    if (isCancelled) {
      cancel();
    }
  }

  /** No signal may break off the cleaning up. */
  private synchronized void forbidInterrupt() {
    interruptible = Optional.empty();
    Thread.interrupted();
  }

  /**
   * Whether the last checks are worth their wait. They are patient for minutes, which is of no use
   * to a drill that has failed already, or that has a budget.
   */
  private boolean recovers(DrillContext context, FlotillaClient operator, String prefix) {
    boolean hasFailed =
        !context.problems().isEmpty()
            || context.load().outcomes().values().stream()
                .anyMatch(step -> step.failure().isPresent());
    if (!hasFailed && settings.budget().equals(Budget.NONE)) {
      return true;
    }
    Duration patience = settings.budget().maxPause().orElse(Duration.ZERO).plus(RECOVERY_MAX);
    long begun = System.nanoTime();
    while (Duration.ofNanos(System.nanoTime() - begun).compareTo(patience) < 0) {
      if (CompletableFuture.allOf(
              operator.count(Range.prefix(prefix)), operator.admin().moves(false))
          .handle((done, failure) -> failure == null)
          .join()) {
        return true;
      }
      context.holdFully(POLL_MILLIS);
    }
    context.problem(
        "the cluster does not serve " + patience.toSeconds() + " s after the last step");
    return false;
  }

  private void checkLast(DrillContext context, FlotillaClient operator, String prefix) {
    context.settle();
    requireOwned(context);
    if (context.loan().isPresent() && context.movesSeen().isEmpty()) {
      context.note(
          "warning: no shard has moved; a drill leaves alone what is pinned or placed by hand");
    }
    progress.accept("reading and exporting all keys");
    context.load().finish();
    FinalChecks last = new FinalChecks(context, operator);
    long exportNanos = System.nanoTime();
    context.load().exported(last.export(prefix), exportNanos);
    if (!site.nodes().isEmpty()) {
      progress.accept("comparing replicas");
      last.compareReplicas();
    }
  }

  /** Every shard gets a key, because nobody would see the pause of a shard without one. */
  private static SortedMap<String, String> keys(String prefix, int shards) {
    SortedMap<String, String> keys = new TreeMap<>();
    Set<Integer> reached = new TreeSet<>();
    for (int i = 0; i < KEYS || reached.size() < shards; i++) {
      String key = String.format(Locale.ROOT, "%skey-%05d", prefix, i);
      if (reached.add(KeySlot.shard(ByteString.copyFromUtf8(key), shards)) || i < KEYS) {
        keys.put(key, "first." + i);
      }
    }
    return keys;
  }

  private static void load(FlotillaClient client, SortedMap<String, String> keys) {
    ArrayDeque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
    for (Map.Entry<String, String> each : keys.entrySet()) {
      while (inFlight.size() >= IN_FLIGHT_MAX) {
        inFlight.remove().join();
      }
      inFlight.add(client.put(each.getKey(), each.getValue()));
    }
    inFlight.forEach(CompletableFuture::join);
  }

  /**
   * A script that was cut short may not have recorded all its writes, so its history proves
   * nothing.
   */
  private DrillReport judge(Origin origin, DrillContext context, int shards, boolean isWhole)
      throws IOException {
    RecordedLoad load = context.load();
    Judgement judgement =
        isWhole
            ? load.judge()
            : new Judgement(Judgement.Kind.UNDECIDED, "an unfinished history is not checked");
    Analysis.Collector watch = new Analysis.Collector(load.stop(), shards);
    WriteAudit.Collector writes = new WriteAudit.Collector();
    HistoryCheck.read(load.history(), isWhole ? watch.andThen(writes) : watch);
    return new DrillReport(
        drill.word(),
        origin,
        settings.budget(),
        settings.seed(),
        settings.clients(),
        judgement,
        watch.analysis(load.outcomes()),
        writes.audit(),
        context.movesSeen(),
        load.refusals(),
        context.problems(),
        context.doubts(),
        context.notes(),
        context.trends());
  }

  private void save(DrillReport report) throws IOException {
    try (Writer json = Files.newBufferedWriter(settings.directory().resolve(JSON));
        Writer page = Files.newBufferedWriter(settings.directory().resolve(PAGE));
        Writer junit = Files.newBufferedWriter(settings.directory().resolve(JUNIT))) {
      ReportJson.write(report, json);
      ReportPage.write(report, page);
      JunitXml.write(
          report.drill(), report.origin(), report.seen().seconds(), report.cases(), junit);
    }
  }

  /**
   * Checks ownership in the map and at the groups. It retries, because a group may be in an
   * election.
   */
  private void requireOwned(DrillContext context) {
    List<String> addresses =
        context.ask(() -> context.admin().nodes()).getNodesList().stream()
            .map(node -> node.getNode().getClient())
            .toList();
    context.until(
        "every shard is owned once",
        () -> {
          ShardMap map = context.map();
          return RetryingAdmin.isOwned(map)
              && Owners.isEachServedOnce(addresses, map.shardCount(), site.tls());
        });
  }
}
