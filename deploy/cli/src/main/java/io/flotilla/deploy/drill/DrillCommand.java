package io.flotilla.deploy.drill;

import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.text.Reasons;
import io.flotilla.bench.drill.Drill;
import io.flotilla.bench.drill.DrillRun;
import io.flotilla.bench.drill.DrillScript;
import io.flotilla.bench.drill.report.DrillReport;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Commands;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.TlsCommand;
import io.flotilla.deploy.playground.DrillGround;
import io.flotilla.deploy.server.log.Logs;
import io.flotilla.sim.plan.Budget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Changes and faults under client load, with a verdict. */
@Command(
    name = "drill",
    header = "Inject faults under load, and check the outcome.",
    description =
        "Reconfigure a cluster and inject faults under client load, then check the"
            + " history: join-leave, move-storm, kill-leaders, move-and-kill, kill-any, pause,"
            + " partition, rolling-restart, wipe-node, replace-node, transfers, lose-zone, backup, standby, switch-over, redis, full-disk, or all of them;"
            + " upgrade --from DIR; large --gigabytes N; manual, for your own steps on the cluster at --endpoints."
            + " Exit code 0 if it was linearizable, exactly once, nothing lost and every shard owned"
            + " once; 1 if not, or if a step failed or a budget was exceeded; 5 if undecided or cancelled.")
public final class DrillCommand extends TlsCommand {
  private static final String ALL = "all";
  private static final int PORTS_TRIED_MAX = 100;
  private static final double SECONDS_MAX = 86_400;
  private static final double GIGABYTES_MAX = 2_000;

  /** Three compressed replicas and room for their merges, and then the three logs. */
  private static final double DISK_FACTOR = 0.75;

  private static final double LOG_GIGABYTES = 3;

  @Parameters(paramLabel = "NAME", description = "A drill, or all.")
  private String name = "";

  @Option(
      names = "--seconds",
      converter = Converters.Seconds.class,
      paramLabel = "S",
      description = "For each drill (default 60).")
  private double seconds = 60;

  @Option(names = "--seed", paramLabel = "N", description = "Seed for the random actions.")
  private Optional<Long> seed = Optional.empty();

  @Option(
      names = "--report",
      paramLabel = "DIR",
      description =
          "DIR/NAME gets history.jsonl, report.json, report.html and junit.xml (default: a"
              + " temporary directory).")
  private Optional<Path> report = Optional.empty();

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description = "Use this running cluster; its processes are left alone.")
  private List<String> endpoints = new ArrayList<>();

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "Base port of the drill's own cluster (default: a free one).")
  private Optional<Integer> basePort = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "DIR",
      description = "For upgrade: the unpacked tar.gz or the built checkout of the old release.")
  private Optional<Path> from = Optional.empty();

  @Option(
      names = "--gigabytes",
      converter = Converters.Gigabytes.class,
      paramLabel = "N",
      description = "For large: the documents that each of its three nodes holds (default 1).")
  private Optional<Long> largeBytes = Optional.empty();

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private final BudgetOptions budget = new BudgetOptions();

  private final Function<Shell, Commands> commands;

  /**
   * @param commands those that a drill runs as an operator would
   */
  public DrillCommand(Shell shell, Function<Shell, Commands> commands) {
    super(shell);
    this.commands = commands;
  }

  @Override
  public Integer call() throws IOException {
    checkOptions();
    long drawn = seed.orElseGet(() -> new SecureRandom().nextLong() >>> 1);
    return DrillRunner.exit(
        switch (name) {
          case DrillScript.UPGRADE -> List.of(upgrade(drawn));
          case DrillScript.MANUAL -> List.of(manual(drawn));
          case DrillScript.LARGE -> List.of(large(drawn));
          default -> timed(drawn);
        });
  }

  private void checkOptions() {
    if (name.equals(DrillScript.UPGRADE) != from.isPresent()) {
      throw CommandFailure.usage("drill upgrade needs --from DIR, and no other drill takes it");
    }
    if ((from.isPresent() || name.equals(DrillScript.LARGE)) && !endpoints.isEmpty()) {
      throw CommandFailure.usage("drill %s starts its own cluster; leave --endpoints out", name);
    }
    if (largeBytes.isPresent() && !name.equals(DrillScript.LARGE)) {
      throw CommandFailure.usage("only drill large takes --gigabytes");
    }
    if (largeBytes.filter(size -> size <= 0 || size / 1e9 > GIGABYTES_MAX).isPresent()) {
      throw CommandFailure.usage("--gigabytes must be above 0, at most 2000");
    }
    if (name.equals(DrillScript.MANUAL) && endpoints.isEmpty()) {
      throw CommandFailure.usage("drill manual needs --endpoints of a running cluster");
    }
    if (!(seconds > 0 && seconds <= SECONDS_MAX)) {
      throw CommandFailure.usage("--seconds must be above 0, at most 86400");
    }
    for (String endpoint : endpoints) {
      try {
        HostPort.parse(endpoint);
      } catch (IllegalArgumentException wrong) {
        throw CommandFailure.usage("--endpoints: %s", Reasons.of(wrong));
      }
    }
  }

  private DrillReport upgrade(long drawn) throws IOException {
    Path old = from.orElseThrow().toAbsolutePath();
    Path launcher =
        Stream.of("bin/flotilla", "deploy/bin/flotilla")
            .map(old::resolve)
            .filter(Files::isExecutable)
            .findFirst()
            .orElseThrow(
                () ->
                    CommandFailure.usage(
                        "--from %s has no bin/flotilla; name an unpacked release or a checkout",
                        old));
    DrillRun.Settings plan = settings(drawn, openHome().resolve(name));
    DrillGround ground =
        DrillGround.at(emptyDirectory(plan), freeBasePort(), false, progress(name));
    return onOwnCluster(DrillScript.upgrade(ground.installOld(launcher)), ground, plan);
  }

  private DrillReport large(long drawn) throws IOException {
    double size = largeBytes.map(bytes -> bytes / 1e9).orElse(1.0);
    Path home = openHome();
    double needed = DISK_FACTOR * size + LOG_GIGABYTES;
    double free = Files.getFileStore(home).getUsableSpace() / 1e9;
    if (free < needed) {
      throw CommandFailure.usage(
          "drill large needs %.0f GB in %s, which has %.0f GB free; choose another --report",
          needed, home, free);
    }
    DrillRun.Settings plan = settings(drawn, home.resolve(name));
    DrillGround ground =
        DrillGround.withManyGroups(emptyDirectory(plan), freeBasePort(), progress(name));
    return onOwnCluster(DrillScript.large(size), ground, plan);
  }

  private DrillReport manual(long drawn) throws IOException {
    return onGiven(
        DrillScript.manual(shell().in(), !budget.get().equals(Budget.NONE)),
        settings(drawn, openHome().resolve(name)));
  }

  private List<DrillReport> timed(long drawn) throws IOException {
    List<Drill> drills = chosen();
    Path home = openHome();
    List<DrillReport> reports = new ArrayList<>();
    for (Drill drill : drills) {
      DrillRun.Settings plan = settings(drawn, home.resolve(drill.word()));
      DrillScript script = DrillScript.of(drill);
      if (endpoints.isEmpty()) {
        DrillGround ground =
            DrillGround.of(drill, emptyDirectory(plan), freeBasePort(), progress(drill.word()));
        reports.add(onOwnCluster(script, ground, plan));
      } else {
        reports.add(onGiven(script, plan));
      }
    }
    if (name.equals(ALL)) {
      List<String> notRun = new ArrayList<>(Drill.words());
      drills.forEach(drill -> notRun.remove(drill.word()));
      if (!notRun.isEmpty()) {
        shell()
            .print("not run, as they need a cluster of their own: %s", String.join(", ", notRun));
      }
    }
    return reports;
  }

  private List<Drill> chosen() {
    List<Drill> drills =
        name.equals(ALL) ? List.of(Drill.values()) : Drill.named(name).stream().toList();
    if (drills.isEmpty()) {
      throw CommandFailure.usage(
          "there is no drill '%s': choose one of %s, all, upgrade, large, manual",
          name, String.join(", ", Drill.words()));
    }
    if (endpoints.isEmpty()) {
      return drills;
    }
    List<Drill> harmless = drills.stream().filter(each -> !each.needsProcesses()).toList();
    if (harmless.isEmpty()) {
      throw CommandFailure.usage(
          "drill %s needs servers that it may end or add, which a given cluster does not have;"
              + " leave --endpoints out",
          name);
    }
    return harmless;
  }

  private Path openHome() throws IOException {
    Path home = home();
    Logs.to(home.resolve("logs"));
    return home;
  }

  private Path home() throws IOException {
    if (report.isEmpty()) {
      return Files.createTempDirectory("flotilla-drill-").toRealPath();
    }
    Path named = report.get().toAbsolutePath().normalize();
    try {
      return Files.createDirectories(named);
    } catch (IOException unusable) {
      throw CommandFailure.usage("cannot use --report %s: %s", named, Reasons.of(unusable));
    }
  }

  private Consumer<String> progress(String word) {
    return line -> shell().say("drill %s: %s", word, line);
  }

  private static Path emptyDirectory(DrillRun.Settings plan) throws IOException {
    Path dir = plan.directory().resolve("cluster");
    if (Files.exists(dir)) {
      throw CommandFailure.usage(
          "%s holds the cluster of an earlier drill; choose another --report", plan.directory());
    }
    return Files.createDirectories(dir);
  }

  private DrillReport onOwnCluster(DrillScript drill, DrillGround ground, DrillRun.Settings plan)
      throws IOException {
    return new DrillRunner(shell(), spec, drill, plan).onOwnCluster(ground, commands);
  }

  private DrillReport onGiven(DrillScript drill, DrillRun.Settings plan) throws IOException {
    return new DrillRunner(shell(), spec, drill, plan).onGiven(endpoints, tls());
  }

  private DrillRun.Settings settings(long drawn, Path directory) {
    return new DrillRun.Settings(seconds, drawn, directory, DrillRun.CLIENTS, budget.get());
  }

  private int freeBasePort() {
    if (basePort.isPresent()) {
      return basePort.get();
    }
    for (int i = 0; i < PORTS_TRIED_MAX; i++) {
      int base = 20_000 + 500 * ThreadLocalRandom.current().nextInt(24);
      if (DrillGround.isFree(base)) {
        return base;
      }
    }
    throw CommandFailure.usage("no free ports were found; choose a --base-port");
  }
}
