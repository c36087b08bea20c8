package io.flotilla.bench.drill;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.bench.drill.history.HistoryCheck;
import io.flotilla.bench.drill.history.Judgement;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.bench.drill.report.Analysis;
import io.flotilla.bench.drill.report.DrillReport;
import io.flotilla.bench.drill.report.ReportJson;
import io.flotilla.bench.drill.report.ReportPage;
import io.flotilla.bench.drill.report.WriteAudit;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.StatusResponse;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs one drill: loads keys, starts clients, runs the script, waits until the cluster has settled,
 * reads every key again, checks the history and reports. One thread; blocks until done.
 */
public final class DrillRun {
  private static final int CLIENTS = 64;
  private static final long THINK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long CROWDED_THINK_NANOS = TimeUnit.MILLISECONDS.toNanos(4);
  private static final int KEYS = 4_000;
  private static final int IN_FLIGHT_MAX = 128;
  private static final long CALM_MILLIS = 2_000;

  /** The deadline of a call that must succeed even on a very busy machine. */
  private static final Duration LOAD_MAX = Duration.ofMinutes(2);

  private final DrillScript drill;
  private final DrillSite site;
  private final Plan plan;

  /**
   * The settings of a drill.
   *
   * @param seconds how long the script runs
   * @param seed determines the script's choices, as far as real timing allows
   * @param directory receives the history and the report; created if missing
   */
  public record Plan(double seconds, long seed, Path directory) {}

  public DrillRun(DrillScript drill, DrillSite site, Plan plan) {
    this.drill = drill;
    this.site = site;
    this.plan = plan;
  }

  /**
   * The reason why a drill cannot run on this cluster, if any.
   *
   * @throws java.util.concurrent.CompletionException if the cluster is unreachable
   */
  public static Optional<String> unfit(FlotillaClient client) {
    StatusResponse status = client.admin().status().join();
    ShardMap map = client.admin().query(-1).join();
    for (NodeStatus node : client.admin().nodes().join().getNodesList()) {
      if (!node.getReachable()) {
        return Optional.of("node " + node.getNode().getNode() + " cannot be reached");
      }
    }
    if (map.groups().isEmpty()) {
      return Optional.of("it has no groups");
    }
    if (status.getLiveMoves() > 0 || !RetryingAdmin.isOwned(map)) {
      return Optional.of("shards are moving");
    }
    return status.getGroupsList().stream()
        .filter(group -> group.getLeader() == 0)
        .map(group -> "group " + group.getGid() + " has no leader")
        .findFirst();
  }

  /**
   * Runs the drill.
   *
   * @param progress receives progress messages
   * @throws IOException if a process or file operation fails; there is no verdict then
   */
  public DrillReport run(Consumer<String> progress) throws IOException {
    ClientConfig config = ClientConfig.of(site.endpoints()).withTls(site.tls());
    String prefix = "drill-" + Long.toHexString(plan.seed()) + "-" + drill.word() + "/";
    SortedMap<String, String> keys = keys(prefix);
    SplittableRandom random = new SplittableRandom(plan.seed());
    RecordedLoad.Habits habits =
        new RecordedLoad.Habits(
            drill.isCrowded() ? CROWDED_THINK_NANOS : THINK_NANOS,
            random.nextLong(),
            prefix,
            drill.isCrowded());
    Path history = Files.createDirectories(plan.directory()).resolve("history.jsonl");
    drill.preparation().accept(site, progress);
    load(config, keys);
    try (FlotillaClient operator = FlotillaClient.connect(config);
        FlotillaClient users = FlotillaClient.connect(config);
        RecordedLoad load = new RecordedLoad(users, keys, habits, history)) {
      load.start(CLIENTS);
      progress.accept(CLIENTS + " clients run; " + drill.about());
      long end = System.nanoTime() + (long) (plan.seconds() * 1e9);
      DrillContext context = new DrillContext(site, operator.admin(), random, load, end);
      context.hold(CALM_MILLIS);
      drill.steps().play(context);
      context.settle();
      requireOwned(context);
      progress.accept("reading and exporting all keys");
      long ended = load.stop();
      load.finish();
      FinalChecks last = new FinalChecks(context, operator);
      long exportNanos = System.nanoTime();
      load.exported(last.export(prefix), exportNanos);
      if (!site.nodes().isEmpty()) {
        progress.accept("comparing replicas");
        last.compareReplicas();
      }
      DrillReport report = judge(context, load, ended);
      save(report);
      if (site.nodes().isEmpty()) {
        clean(config, load.keysWritten());
      }
      return report;
    }
  }

  private static SortedMap<String, String> keys(String prefix) {
    SortedMap<String, String> keys = new TreeMap<>();
    for (int i = 0; i < KEYS; i++) {
      keys.put(String.format(Locale.ROOT, "%skey-%05d", prefix, i), "first." + i);
    }
    return keys;
  }

  private static void load(ClientConfig config, SortedMap<String, String> keys) {
    try (FlotillaClient client = FlotillaClient.connect(config.withDeadline(LOAD_MAX))) {
      all(
          keys.entrySet(),
          each ->
              client.put(
                  ByteString.copyFromUtf8(each.getKey()),
                  ByteString.copyFromUtf8(each.getValue())));
    }
  }

  /** Deletes the drill's keys from an external cluster. */
  private static void clean(ClientConfig config, List<String> keys) {
    try (FlotillaClient client = FlotillaClient.connect(config.withDeadline(LOAD_MAX))) {
      all(keys, key -> client.delete(ByteString.copyFromUtf8(key)));
    }
  }

  private static <T> void all(Collection<T> calls, Function<T, CompletableFuture<?>> call) {
    ArrayDeque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
    for (T each : calls) {
      while (inFlight.size() >= IN_FLIGHT_MAX) {
        inFlight.remove().join();
      }
      inFlight.add(call.apply(each));
    }
    inFlight.forEach(CompletableFuture::join);
  }

  private DrillReport judge(DrillContext context, RecordedLoad load, long ended)
      throws IOException {
    Judgement judgement = load.judge();
    Analysis.Collector watch = new Analysis.Collector(ended, context.map().shardCount());
    WriteAudit.Collector writes = new WriteAudit.Collector();
    HistoryCheck.read(load.history(), watch.andThen(writes));
    return new DrillReport(
        drill.word(),
        plan.seed(),
        CLIENTS,
        judgement,
        watch.analysis(),
        writes.audit(),
        context.moves(),
        load.refusals(),
        context.problems(),
        context.notes());
  }

  private void save(DrillReport report) throws IOException {
    try (Writer sink = Files.newBufferedWriter(plan.directory().resolve("report.json"))) {
      ReportJson.write(report, sink);
    }
    try (Writer sink = Files.newBufferedWriter(plan.directory().resolve("report.html"))) {
      ReportPage.write(report, sink);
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
