package io.flotilla.deploy.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Streams;
import com.google.errorprone.annotations.FormatMethod;
import io.flotilla.base.text.ControlEscapes;
import io.flotilla.base.text.Plural;
import io.flotilla.base.text.Reasons;
import io.flotilla.bench.load.Baseline;
import io.flotilla.bench.load.Crowd;
import io.flotilla.bench.load.Findings;
import io.flotilla.bench.load.KeyNames;
import io.flotilla.bench.load.LoadConfig;
import io.flotilla.bench.load.LoadPage;
import io.flotilla.bench.load.LoadRun;
import io.flotilla.bench.load.Progress;
import io.flotilla.bench.load.Protocol;
import io.flotilla.bench.load.RateSearch;
import io.flotilla.bench.load.ResultJson;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Trial;
import io.flotilla.bench.load.WarmUp;
import io.flotilla.bench.load.Workload;
import io.flotilla.bench.page.Origin;
import io.flotilla.bench.stats.Verdict;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.EndpointsCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Origins;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs a benchmark and prints its results. */
@Command(
    name = "bench",
    header = "Measure throughput and latency.",
    description = {
      "Measure throughput and latency, either in a closed loop with N requests in flight or"
          + " in an open loop at --rate. Several values of N are measured one after another on"
          + " the same keys. The benchmark writes only keys that start with "
          + KeyNames.PREFIX
          + ".",
      "",
      "The exit code is 1 if an operation failed, if --baseline finds a regression, or if"
          + " no rate meets --max-p99. It is 5 if the results are too noisy for --baseline, or"
          + " the trials are too short for --max-p99."
    })
final class BenchCommand extends EndpointsCommand {
  @Option(
      names = "--workload",
      required = true,
      paramLabel = "W",
      description =
          "put, get, mixed, a YCSB workload from a to f, or a transaction workload:"
              + " txn-local, txn-cross or transfer.")
  private String workload = "";

  @Option(
      names = "--concurrency",
      required = true,
      split = ",",
      paramLabel = "N",
      description = "Number of requests in flight.")
  private List<Integer> concurrencies = List.of();

  @Option(
      names = "--seconds",
      converter = Converters.Seconds.class,
      required = true,
      paramLabel = "S",
      description = "Duration of each measurement.")
  private double seconds;

  @Option(
      names = "--warmup",
      converter = Converters.Seconds.class,
      paramLabel = "S",
      description = "Warm-up time under the same load (default: 2).")
  private Optional<Double> warmup = Optional.empty();

  @Option(
      names = "--until-steady",
      description =
          "Warm up until throughput is steady, for at most --warmup (which then defaults to 300).")
  private boolean awaitsSteady;

  @Option(
      names = "--max-p99",
      converter = Converters.Span.class,
      paramLabel = "DURATION",
      description =
          "Search for the highest rate that meets this p99 latency, in up to 13 trials of"
              + " --seconds each.")
  private Optional<Duration> p99Max = Optional.empty();

  @Option(
      names = "--rate",
      paramLabel = "R",
      description = "Start R ops/s without waiting for responses (open loop).")
  private Optional<Double> rate = Optional.empty();

  @Option(names = "--keys", paramLabel = "N", description = "Number of keys (default: 100000).")
  private int keys = LoadConfig.KEYS_DEFAULT;

  @Option(names = "--no-preload", description = "Reuse the keys that an earlier run wrote.")
  private boolean skipsPreload;

  @Option(names = "--clean", description = "Afterwards delete the keys of this and earlier runs.")
  private boolean cleans;

  @Option(
      names = "--key-bytes",
      converter = Converters.IntBytes.class,
      paramLabel = "SIZE",
      description = "Key size, including the prefix (default: 16).")
  private int keyBytes = LoadConfig.KEY_BYTES_DEFAULT;

  @Option(
      names = "--value-bytes",
      converter = Converters.IntBytes.class,
      paramLabel = "SIZE",
      description = "Value size (default: 128).")
  private int valueBytes = LoadConfig.VALUE_BYTES_DEFAULT;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "Number of clients, each with its own connections (default: 1).")
  private int connections = 1;

  @Option(
      names = "--protocol",
      paramLabel = "P",
      description =
          "library (default), unary for one plain gRPC call per operation, or etcd for the"
              + " same against etcd servers at --endpoints.")
  private String protocol = Protocol.LIBRARY.word();

  @Option(names = "--zone", paramLabel = "ZONE", description = ZONE_HELP)
  private Optional<String> zone = Optional.empty();

  @Option(
      names = "--cpu-of",
      split = ",",
      paramLabel = "PID",
      description = "Process ids of local servers whose CPU time is also reported.")
  private List<Long> servers = List.of();

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = "Record the clients' history in FILE, for 'flotilla check'.")
  private Optional<Path> history = Optional.empty();

  @Option(names = "--report", paramLabel = "FILE", description = "Write an HTML report.")
  private Optional<Path> page = Optional.empty();

  @Option(names = "--json", description = "Print one line of JSON per load.")
  private boolean json;

  @Option(
      names = "--allow-errors",
      description = "Exit with 0 even if operations failed, as expected under faults or overload.")
  private boolean allowsErrors;

  @Mixin private BaselineOptions baseline = new BaselineOptions();

  @Spec private CommandSpec spec = CommandSpec.create();

  BenchCommand(Shell shell) {
    super(shell);
  }

  @Override
  public Integer call() {
    List<LoadConfig> loads = loads();
    ResultJson results = new ResultJson(protocol(), connections);
    baseline.prepare(loads.stream().map(results::load).toList());
    try (Crowd clients = new Crowd(connections, protocol(), configIn(zone))) {
      checkFiles();
      clients.onWarning(this::warnOfClient);
      return conclude(run(clients, loads), results);
    } catch (IOException refused) {
      throw unwritable("--report", refused);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw CommandFailure.of(Exit.UNKNOWN, "the load was interrupted");
    }
  }

  private int conclude(Findings measured, ResultJson format) throws IOException {
    Origin origin = origin();
    List<ObjectNode> results =
        measured.trials().stream().map(trial -> format.of(trial, origin)).toList();
    Findings findings =
        new Findings(measured.trials(), measured.search(), baseline.compare(results));
    String lines = lines(findings, results);
    shell().out().print(json ? lines : findings.table());
    shell().out().flush();
    if (page.isPresent()) {
      try (Writer sink = Files.newBufferedWriter(page.get())) {
        LoadPage.write(origin, findings, sink);
      }
    }
    Optional<FlotillaException> uncleaned = cleans ? clean() : Optional.empty();
    judge(findings);
    findings.answers().forEach((json ? shell().err() : shell().out())::println);
    findings.warnings().forEach(shell()::warn);
    baseline.save(lines);
    if (!cleans) {
      shell()
          .say("the keys that start with %s stay for --no-preload%s", KeyNames.PREFIX, removal());
    }
    int exit = exitCode(findings);
    if (exit == Exit.DONE && uncleaned.isPresent()) {
      throw uncleaned.get();
    }
    return exit;
  }

  private static String lines(Findings findings, List<ObjectNode> results) {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < results.size(); i++) {
      ObjectNode result = results.get(i);
      Trial trial = findings.trials().get(i);
      findings.search().ifPresent(search -> result.put("keeps_p99", search.keeps(trial)));
      if (!findings.changes().isEmpty()) {
        findings.changes().get(i).addTo(result);
      }
      lines.append(ControlEscapes.of(result.toString())).append('\n');
    }
    return lines.toString();
  }

  private static int exitCode(Findings findings) {
    if (findings.search().isPresent()) {
      RateSearch search = findings.search().get();
      if (search.trials().isEmpty()) {
        return Exit.UNDECIDED;
      }
      return search.best().isPresent() ? Exit.DONE : Exit.NO;
    }
    List<Verdict> verdicts = findings.changes().stream().map(Baseline.Change::verdict).toList();
    return verdicts.isEmpty() ? Exit.DONE : Verdict.ofAll(verdicts).exitCode();
  }

  private Origin origin() throws IOException {
    boolean isShown = json || page.isPresent() || baseline.saves() || baseline.compares();
    boolean asks = isShown && protocol() != Protocol.ETCD;
    return Origins.of(
        spec,
        List.of(),
        asks ? Origins.cluster(config()) : "at " + String.join(",", config().endpoints()));
  }

  /** Returns its failure, which must not hide the verdict. */
  private Optional<FlotillaException> clean() {
    try (FlotillaClient client = FlotillaClient.connect(config())) {
      long count = Await.end(client.deleteRange(Range.prefix(KeyNames.PREFIX)));
      shell()
          .say(
              "removed %s with %s",
              Plural.of(count, "key that starts", "keys that start"), KeyNames.PREFIX);
      return Optional.empty();
    } catch (FlotillaException failure) {
      shell().warn("--clean has failed, so keys that start with " + KeyNames.PREFIX + " may stay");
      return Optional.of(failure);
    }
  }

  private String removal() {
    return protocol() == Protocol.ETCD
        ? ""
        : "; --clean or 'delete --prefix " + KeyNames.PREFIX + "' removes them";
  }

  private void judge(Findings findings) {
    Optional<String> problem = findings.problem();
    if (problem.isPresent() && !allowsErrors) {
      throw CommandFailure.of(Exit.NO, "the measurement is not valid: %s", problem.get());
    }
    problem.ifPresent(shell()::warn);
    if (findings.reports().stream().anyMatch(report -> report.ops() == 0)) {
      shell().warn("a load measured no operation, so its figures mean nothing");
    }
  }

  private Findings run(Crowd clients, List<LoadConfig> loads) throws InterruptedException {
    try (Watcher watcher = new Watcher();
        LoadRun run = new LoadRun(clients.targets(), loads.get(0), watcher)) {
      if (skipsPreload) {
        warnOfAbsentKeys(clients.targets().get(0));
      } else {
        run.preload(loads.get(0));
      }
      List<Trial> trials = new ArrayList<>();
      for (LoadConfig load : loads) {
        trials.add(awaitsSteady ? WarmUp.measureWhenSteady(run, load) : run.measure(load));
      }
      if (p99Max.isEmpty()) {
        return new Findings(trials, Optional.empty(), List.of());
      }
      RateSearch search = RateSearch.run(run, trials.get(0), p99Max.get());
      trials.addAll(search.trials());
      return new Findings(trials, Optional.of(search), List.of());
    } catch (IOException refused) {
      throw unwritable("--history", refused);
    }
  }

  /** It does not wait, because the load itself reports a cluster that does not answer. */
  private void warnOfAbsentKeys(Target target) {
    var unused =
        target
            .get(new KeyNames(keyBytes).key(keys - 1L))
            .thenAccept(
                last -> {
                  if (last.isEmpty()) {
                    shell()
                        .warn("keys are absent, which makes reads cheaper; leave out --no-preload");
                  }
                });
  }

  /** A file that cannot be opened is bad input. A later failure means truncated output. */
  private static CommandFailure unwritable(String option, IOException refused) {
    int exit = refused instanceof FileSystemException ? Exit.USAGE : Exit.NO;
    return CommandFailure.of(exit, "cannot write %s: %s", option, Reasons.of(refused));
  }

  private Protocol protocol() {
    try {
      return Protocol.named(protocol);
    } catch (IllegalArgumentException unknown) {
      throw CommandFailure.usage("%s", Reasons.of(unknown));
    }
  }

  /** An unwritable report fails before the load, and an earlier one stays until its end. */
  private void checkFiles() throws IOException {
    Set<Path> seen = new HashSet<>();
    for (Path file : Streams.concat(baseline.files(), page.stream(), history.stream()).toList()) {
      if (!isDeviceOrPipe(file)
          && !seen.add(
              Files.exists(file) ? file.toRealPath() : file.toAbsolutePath().normalize())) {
        throw CommandFailure.usage(
            "%s is named twice, which would overwrite it or count it twice", file);
      }
    }
    if (page.isPresent() && !isDeviceOrPipe(page.get())) {
      boolean isNew = Files.notExists(page.get(), LinkOption.NOFOLLOW_LINKS);
      Files.newOutputStream(page.get(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)
          .close();
      if (isNew) {
        Files.delete(page.get());
      }
    }
  }

  private static boolean isDeviceOrPipe(Path file) {
    return Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file);
  }

  private List<LoadConfig> loads() {
    if (rate.isPresent() && rate.get() <= 0) {
      throw CommandFailure.usage("--rate must be above 0");
    }
    if (p99Max.isPresent() && (rate.isPresent() || concurrencies.size() > 1)) {
      throw CommandFailure.usage("--max-p99 takes one --concurrency and no --rate");
    }
    if (p99Max.filter(Duration::isZero).isPresent()) {
      throw CommandFailure.usage("--max-p99 must be above 0");
    }
    if (baseline.compares() && (rate.isPresent() || p99Max.isPresent())) {
      throw CommandFailure.usage(
          "--baseline compares closed loops: leave out --rate and --max-p99");
    }
    if (skipsPreload && history.isPresent()) {
      throw CommandFailure.usage("--history needs the first values: leave out --no-preload");
    }
    if (cleans && protocol() == Protocol.ETCD) {
      throw CommandFailure.usage("--clean does not work with --protocol etcd");
    }
    List<ProcessHandle> processes = servers.stream().map(BenchCommand::process).toList();
    List<LoadConfig> loads;
    try {
      loads = concurrencies.stream().map(each -> load(each, processes)).toList();
    } catch (IllegalArgumentException wrong) {
      throw CommandFailure.usage("%s", Reasons.of(wrong));
    }
    if (connections < 1 || connections > Collections.min(concurrencies)) {
      throw CommandFailure.usage("--connections must be 1 to --concurrency");
    }
    int longest = new KeyNames(keyBytes).key(keys - 1L).size();
    if (longest > keyBytes) {
      shell().warn("with their prefix, the keys have up to " + longest + " bytes");
    }
    return loads;
  }

  private LoadConfig load(int concurrency, List<ProcessHandle> processes) {
    return new LoadConfig(
        Workload.named(workload),
        concurrency,
        seconds,
        warmup.orElse(
            awaitsSteady ? WarmUp.SECONDS_MAX_DEFAULT : LoadConfig.WARMUP_SECONDS_DEFAULT),
        rate.orElse(0.0),
        keys,
        keyBytes,
        valueBytes,
        history,
        timeout(),
        processes);
  }

  private static ProcessHandle process(long pid) {
    return ProcessHandle.of(pid)
        .orElseThrow(() -> CommandFailure.usage("--cpu-of: there is no process %d", pid));
  }

  /** Draws one line on a terminal. */
  private final class Watcher implements Progress, AutoCloseable {
    private final long startNanos = System.nanoTime();

    @Override
    public void loading(long done, long keys) {
      draw("loading keys: %d of %d", done, keys);
      if (done == keys) {
        draw("");
      }
    }

    @Override
    public void running(double elapsedSeconds, double totalSeconds, long answers) {
      long inAll = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
      draw(
          "%d s in all; this step: %.0f of %.0f s, %.0f ops/s",
          inAll, elapsedSeconds, totalSeconds, answers / elapsedSeconds);
    }

    @Override
    public void close() {
      draw("");
    }

    @FormatMethod
    private void draw(String format, Object... arguments) {
      if (shell().terminal()) {
        shell().err().print("\r" + String.format(Locale.ROOT, format, arguments) + "\u001b[K");
        shell().err().flush();
      }
    }
  }
}
