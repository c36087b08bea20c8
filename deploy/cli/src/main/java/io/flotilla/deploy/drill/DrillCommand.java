package io.flotilla.deploy.drill;

import io.flotilla.base.rpc.HostPort;
import io.flotilla.base.text.Reasons;
import io.flotilla.bench.drill.Drill;
import io.flotilla.bench.drill.DrillRun;
import io.flotilla.bench.drill.DrillScript;
import io.flotilla.bench.drill.Soak;
import io.flotilla.bench.drill.report.DrillReport;
import io.flotilla.bench.simulation.plan.Setup;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Commands;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.InputFile;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.TlsCommand;
import io.flotilla.deploy.config.Spelling;
import io.flotilla.deploy.plan.BuiltInPlans;
import io.flotilla.deploy.plan.PlanDrill;
import io.flotilla.deploy.plan.PlanFile;
import io.flotilla.deploy.plan.PlanSimulation;
import io.flotilla.deploy.plan.PlanState;
import io.flotilla.deploy.plan.SimulatedSetup;
import io.flotilla.deploy.playground.DrillGround;
import io.flotilla.deploy.playground.ServerUse;
import io.flotilla.deploy.server.log.Logs;
import io.flotilla.sim.plan.Budget;
import io.flotilla.sim.plan.Plan;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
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
    header = "Inject faults under load and check the outcome.",
    description = {
      "Rehearse faults and changes on a cluster under client load, and then check the"
          + " recorded history. 'drill plan FILE' runs your own steps.",
      "",
      "The built-in drills are join-leave, move-storm, kill-leaders, move-and-kill,"
          + " kill-any, pause, partition, wipe-node, replace-node, transfers, lose-zone, backup,"
          + " standby, switch-over, redis, full-disk, rolling-restart, scale-out, scale-in and"
          + " change-setting. 'drill all' runs all of these.",
      "",
      "Four more drills run only by name. soak looks for leaks, upgrade rehearses an"
          + " upgrade from the release in --from, and large works with --gigabytes of data."
          + " manual applies load while you change the cluster at --endpoints yourself.",
      "",
      "The exit code is 0 if the history was linearizable, every write was applied exactly"
          + " once, nothing was lost and every shard has one owner. It is 1 if not, or if a step"
          + " failed or a budget was exceeded. It is 5 if the check was undecided or the drill"
          + " was cancelled.",
      "",
      "With --simulate, the plan runs once as written, and then once per seed with one"
          + " extra failure. The exit code is also 1 if a single failure stops the service."
    })
public final class DrillCommand extends TlsCommand {
  private static final String ALL = "all";
  private static final String PLAN = "plan";
  private static final int SEEDS_MAX = 100_000;
  private static final int PORTS_TRIED_MAX = 100;
  private static final double SECONDS_MAX = 86_400;
  private static final double GIGABYTES_MAX = 2_000;

  /** So much of a refused plan is searched for its name. */
  private static final int BEGINNING_BYTES = 64 << 10;

  /** Three compressed replicas and room for their merges, and then the three logs. */
  private static final double DISK_FACTOR = 0.75;

  private static final double LOG_GIGABYTES = 3;

  @Parameters(index = "0", paramLabel = "NAME", description = "Built-in drill, all, or plan.")
  private String name = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILE",
      description = "For plan: YAML file with the steps.")
  private Optional<String> file = Optional.empty();

  @Option(
      names = "--print-plan",
      description = "Print the plan of a built-in drill, as a template for your own.")
  private boolean printsPlan;

  @Option(
      names = "--simulate",
      paramLabel = "SEEDS",
      description =
          "Run the plan in the simulator instead, with this many seeds, starting at --seed or 1.")
  private Optional<Integer> simulatedSeeds = Optional.empty();

  @Option(
      names = "--seconds",
      converter = Converters.Seconds.class,
      paramLabel = "S",
      description = "Duration of each built-in drill that loops (default: 60, or 20m for soak).")
  private double seconds = 60;

  @Option(names = "--seed", paramLabel = "N", description = "Seed for the random actions.")
  private Optional<Long> seed = Optional.empty();

  @Option(
      names = "--report",
      paramLabel = "DIR",
      description =
          "Write history.jsonl, report.json, report.html and junit.xml to DIR/NAME"
              + " (default: a temporary directory).")
  private Optional<Path> report = Optional.empty();

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Run against this existing cluster; only a plan's commands touch its processes.")
  private List<String> endpoints = new ArrayList<>();

  @Option(
      names = "--base-port",
      paramLabel = "PORT",
      description = "Base port of the drill's own cluster (default: a free port).")
  private Optional<Integer> basePort = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "DIR",
      description = "For upgrade: unpacked tar.gz or built checkout of the old release.")
  private Optional<Path> from = Optional.empty();

  @Option(
      names = "--gigabytes",
      converter = Converters.Gigabytes.class,
      paramLabel = "N",
      description = "For large: gigabytes of documents on each of its three nodes (default: 1).")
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
    checkName();
    Optional<Plan> own = file.isPresent() ? Optional.of(readPlan()) : Optional.empty();
    if (own.isEmpty() && !printsPlan) {
      for (String word : name.equals(ALL) ? partsOfAll() : List.of(name)) {
        clearVerdict(word);
      }
    }
    checkOptions();
    if (printsPlan) {
      shell().out().print(BuiltInPlans.text(name, seconds));
      return Exit.DONE;
    }
    if (simulatedSeeds.isPresent()) {
      return simulate(own, simulatedSeeds.get());
    }
    long drawn = seed.orElseGet(() -> new SecureRandom().nextLong() >>> 1);
    return DrillRunner.exit(
        switch (name) {
          case DrillScript.UPGRADE -> List.of(upgrade(drawn));
          case DrillScript.MANUAL -> List.of(manual(drawn));
          case Soak.NAME -> List.of(soak(drawn));
          case DrillScript.LARGE -> List.of(large(drawn));
          case PLAN -> List.of(play(own.orElseThrow(), drawn, openHome()));
          default -> builtIn(drawn);
        });
  }

  private void checkName() {
    List<String> known = new ArrayList<>(partsOfAll());
    known.addAll(
        List.of(ALL, PLAN, Soak.NAME, DrillScript.UPGRADE, DrillScript.LARGE, DrillScript.MANUAL));
    if (!known.contains(name)) {
      throw CommandFailure.usage(
          "there is no drill '%s': %s",
          name,
          name.matches(".*\\.ya?ml")
              ? "write 'drill plan FILE'"
              : Spelling.advice(name, known, "choose one of"));
    }
    if (printsPlan && !BuiltInPlans.NAMES.contains(name)) {
      throw CommandFailure.usage(
          "drill %s is not a built-in plan; --print-plan takes %s",
          name, String.join(", ", BuiltInPlans.NAMES));
    }
    if (name.equals(PLAN) != file.isPresent()) {
      throw CommandFailure.usage("drill plan needs a FILE, and no other drill takes one");
    }
  }

  private void checkOptions() {
    if (name.equals(DrillScript.UPGRADE) != from.isPresent()) {
      throw CommandFailure.usage("drill upgrade needs --from DIR, and no other drill takes it");
    }
    if ((from.isPresent() || name.equals(DrillScript.LARGE) || name.equals(Soak.NAME))
        && !endpoints.isEmpty()) {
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
    DrillRun.Settings settings = settings(drawn, openHome().resolve(name));
    DrillGround ground =
        DrillGround.at(emptyDirectory(settings), freeBasePort(), false, progress(name));
    return onOwnCluster(DrillScript.upgrade(ground.installOld(launcher)), ground, settings);
  }

  private boolean isTimed() {
    return spec.commandLine().getParseResult().hasMatchedOption("--seconds");
  }

  private DrillReport soak(long drawn) throws IOException {
    ServerUse.requireTools();
    double time = isTimed() ? seconds : Soak.SECONDS_DEFAULT;
    if (time < Soak.SECONDS_MIN) {
      shell().warn("a soak of less than " + Soak.SECONDS_MIN + " s can fail, but it cannot pass");
    }
    DrillRun.Settings settings =
        new DrillRun.Settings(time, drawn, openHome().resolve(name), Soak.CLIENTS, budget.get());
    DrillGround ground =
        DrillGround.forSoak(emptyDirectory(settings), freeBasePort(), progress(name));
    return onOwnCluster(Soak.script(ground::useOf, time, progress(name)), ground, settings);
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
    DrillRun.Settings settings = settings(drawn, home.resolve(name));
    DrillGround ground =
        DrillGround.withManyGroups(emptyDirectory(settings), freeBasePort(), progress(name));
    return onOwnCluster(DrillScript.large(size), ground, settings);
  }

  private DrillReport manual(long drawn) throws IOException {
    return onGiven(
        DrillScript.manual(shell().in(), !budget.get().equals(Budget.NONE)),
        settings(drawn, openHome().resolve(name)));
  }

  /** A plan for a running cluster is checked against that one later. */
  private Plan readPlan() throws IOException {
    InputFile input = new InputFile(file.orElseThrow());
    String beginning = "";
    Plan plan;
    try (InputStream in = new BufferedInputStream(input.open(shell()))) {
      in.mark(BEGINNING_BYTES);
      beginning = new String(in.readNBytes(BEGINNING_BYTES), StandardCharsets.UTF_8);
      in.reset();
      plan = PlanFile.read(input.toString(), in);
    } catch (CommandFailure refused) {
      clearVerdict(PlanFile.apparentName(input.toString(), beginning));
      throw refused;
    }
    clearVerdict(plan.name());
    if (endpoints.isEmpty()) {
      PlanState.check(plan);
    }
    return plan;
  }

  /** After a refusal or an interruption, a build server must not find an earlier run's verdict. */
  private void clearVerdict(String drill) throws IOException {
    String folder = simulatedSeeds.isPresent() ? drill + PlanSimulation.SUFFIX : drill;
    Optional<Path> junit = report.map(home -> home.resolve(folder).resolve(DrillRun.JUNIT));
    if (junit.filter(Files::exists).isPresent()) {
      Files.delete(junit.get());
    }
  }

  private int simulate(Optional<Plan> own, int count) throws IOException {
    if (!name.equals(PLAN) && !BuiltInPlans.NAMES.contains(name)) {
      throw CommandFailure.usage(
          "drill %s is not a plan; --simulate takes plan FILE, %s",
          name, String.join(", ", BuiltInPlans.NAMES));
    }
    if (count < 0 || count > SEEDS_MAX) {
      throw CommandFailure.usage("--simulate takes from 0 to %d seeds", SEEDS_MAX);
    }
    // The seeds repeat a built-in plan anyway, so one round of it is enough.
    Plan plan = own.isPresent() ? own.get() : BuiltInPlans.read(name, isTimed() ? seconds : 1);
    Setup setup =
        endpoints.isEmpty()
            ? SimulatedSetup.ofOwn(plan)
            : SimulatedSetup.ofGiven(plan, endpoints, tls());
    return new PlanSimulation(shell(), plan, setup, budget.get().or(plan.budget()), spec)
        .run(seed.orElse(1L), count, home());
  }

  private DrillReport play(Plan plan, long drawn, Path home) throws IOException {
    Path directory = home.resolve(plan.name());
    DrillRun.Settings settings =
        new DrillRun.Settings(
            seconds, drawn, directory, plan.clients(), budget.get().or(plan.budget()));
    PlanDrill drill =
        new PlanDrill(
            plan, settings.budget(), shell().env(), commands, directory, progress(plan.name()));
    if (!endpoints.isEmpty()) {
      return onGiven(drill.onGiven(endpoints, tls(), tlsVariables()), settings);
    }
    DrillGround ground =
        DrillGround.of(
            plan,
            PlanState.check(plan),
            emptyDirectory(settings),
            freeBasePort(),
            progress(plan.name()));
    return onOwnCluster(drill.onOwn(ground), ground, settings);
  }

  private List<DrillReport> builtIn(long drawn) throws IOException {
    List<String> named = name.equals(ALL) ? partsOfAll() : List.of(name);
    if (named.stream().noneMatch(this::canRun)) {
      throw CommandFailure.usage(
          "drill %s needs servers that it can stop or add, which an existing cluster does"
              + " not offer; leave --endpoints out, or write a plan with your own commands",
          name);
    }
    Path home = openHome();
    List<DrillReport> reports = new ArrayList<>();
    List<String> notRun = new ArrayList<>();
    for (String word : named) {
      if (!canRun(word)) {
        notRun.add(word);
      } else if (BuiltInPlans.NAMES.contains(word)) {
        reports.add(play(BuiltInPlans.read(word, seconds), drawn, home));
      } else {
        reports.add(timed(Drill.named(word).orElseThrow(), settings(drawn, home.resolve(word))));
      }
    }
    if (!notRun.isEmpty()) {
      shell().print("not run, as they need a cluster of their own: %s", String.join(", ", notRun));
    }
    return reports;
  }

  private DrillReport timed(Drill drill, DrillRun.Settings settings) throws IOException {
    DrillScript script = DrillScript.of(drill);
    if (!endpoints.isEmpty()) {
      return onGiven(script, settings);
    }
    DrillGround ground =
        DrillGround.of(drill, emptyDirectory(settings), freeBasePort(), progress(drill.word()));
    return onOwnCluster(script, ground, settings);
  }

  private boolean canRun(String word) {
    return endpoints.isEmpty() || !Drill.named(word).map(Drill::needsProcesses).orElse(true);
  }

  private static List<String> partsOfAll() {
    return Stream.concat(Drill.words().stream(), BuiltInPlans.NAMES.stream()).toList();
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

  private static Path emptyDirectory(DrillRun.Settings settings) throws IOException {
    Path dir = settings.directory().resolve("cluster");
    if (Files.exists(dir)) {
      throw CommandFailure.usage(
          "%s holds the cluster of an earlier drill; choose another --report",
          settings.directory());
    }
    return Files.createDirectories(dir);
  }

  private DrillReport onOwnCluster(
      DrillScript drill, DrillGround ground, DrillRun.Settings settings) throws IOException {
    return new DrillRunner(shell(), spec, drill, settings).onOwnCluster(ground, commands);
  }

  private DrillReport onGiven(DrillScript drill, DrillRun.Settings settings) throws IOException {
    return new DrillRunner(shell(), spec, drill, settings).onGiven(endpoints, tls());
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
