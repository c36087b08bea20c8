package io.flotilla.peers;

import io.flotilla.bench.load.LoadConfig;
import io.flotilla.bench.load.LoadReport;
import io.flotilla.bench.load.LoadRun;
import io.flotilla.bench.load.Progress;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Loads Redis or RheaKV. The options and the output are those of {@code flotilla bench --json}. */
public final class PeerLoad implements Callable<Integer> {
  @Option(names = "--protocol", required = true)
  private String protocol = "";

  @Option(names = "--endpoints", required = true)
  private String endpoints = "";

  @Option(names = "--workload", required = true)
  private String workload = "";

  @Option(names = "--concurrency", required = true, split = ",")
  private List<Integer> concurrencies = List.of();

  @Option(names = "--cpu-of", split = ",")
  private List<Long> servers = List.of();

  @Option(names = "--seconds", required = true)
  private double seconds;

  @Option(names = "--warmup")
  private double warmup = LoadConfig.WARMUP_SECONDS_DEFAULT;

  @Option(names = "--keys")
  private int keys = LoadConfig.KEYS_DEFAULT;

  @Option(names = "--no-preload")
  private boolean skipsPreload;

  public static void main(String[] arguments) {
    // Without its sender the load would wait forever.
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, failure) -> {
          System.err.println(thread.getName() + " failed: " + failure);
          System.exit(1);
        });
    System.exit(new CommandLine(new PeerLoad()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Target target =
        protocol.equals("redis") ? new RedisTarget(endpoints) : new RheaTarget(endpoints);
    List<LoadReport> reports =
        LoadRun.runOn(
            List.of(target),
            concurrencies.stream().map(this::load).toList(),
            !skipsPreload,
            Progress.NONE);
    reports.forEach(report -> System.out.println(report.json()));
    Optional<String> problem = LoadReport.problem(reports);
    problem.ifPresent(System.err::println);
    return problem.isPresent() ? 1 : 0;
  }

  private LoadConfig load(int concurrency) {
    return new LoadConfig(
        Workload.named(workload),
        concurrency,
        seconds,
        warmup,
        0,
        keys,
        LoadConfig.KEY_BYTES_DEFAULT,
        LoadConfig.VALUE_BYTES_DEFAULT,
        Optional.empty(),
        Duration.ofSeconds(10),
        servers.stream().map(pid -> ProcessHandle.of(pid).orElseThrow()).toList());
  }
}
