package io.flotilla.bench.measure;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.flotilla.bench.load.KeyNames;
import io.flotilla.bench.load.LoadConfig;
import io.flotilla.bench.load.LoadReport;
import io.flotilla.bench.load.LoadRun;
import io.flotilla.bench.load.Progress;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Puts loads on stores with the loop of {@code flotilla bench}. Any failed call is an exception,
 * unless a method says otherwise.
 */
final class Driver {
  private static final ByteString TEXT = randomText();

  private static final double TURN_SECONDS = 1;

  /** The start of a turn is not counted, because the loop fills up and idle groups wake. */
  private static final double RAMP_SECONDS = 0.25;

  /** The last turn outlasts its event, so these turns are shorter. */
  private static final double EVENT_TURN_SECONDS = 0.5;

  /** Even a shortened turn must start its calls on a busy machine. */
  private static final double TURN_SECONDS_MIN = 0.25;

  private static final double WARM_STEP_SECONDS = 3;
  private static final double WARM_SECONDS_MAX = 21;
  private static final double FIRST_WARM_SECONDS_MAX = 135;

  /** Code counts as warm when all compilers together use less than this share of one core. */
  private static final double QUIET_CORES = 0.15;

  /** Servers rest when they use less than this share of one core. */
  private static final double RESTING_CORES = 0.3;

  private static final long REST_POLL_MILLIS = 250;
  private static final double REST_SECONDS_MAX = 3;

  /** A store that has failed so often gets no more turns, which would each wait for a deadline. */
  private static final int FAILURES_MAX = 2;

  private static final int FILL_OUTSTANDING = 256;
  private static final int PACED_OUTSTANDING = 8_192;
  private static final int SHORTENED_KEYS_MAX = 1_000;

  private final int rounds;
  private final double scale;
  private final Set<Served> served = new LinkedHashSet<>();
  private final List<String> remarks = new ArrayList<>();
  private boolean hasGaps;

  /** Something that happens beside a load. */
  interface Event {
    void run() throws Exception;
  }

  /** A load that runs for so long. */
  interface Step {
    void run(double seconds) throws Exception;
  }

  /** One load on one store. */
  record Trial(Store store, Load load) {}

  /** A turn, and whether the compilers were quiet in it. */
  private record Watched(LoadReport report, boolean isQuiet) {}

  /** Servers that have run a workload. A new one needs other code, which is not compiled yet. */
  private record Served(List<ProcessHandle> servers, Workload workload) {
    Served(Store store, Load load) {
      this(List.copyOf(store.servers()), load.workload());
    }
  }

  /**
   * @param scale multiplies all durations; below 1, loads also have fewer keys
   */
  Driver(int rounds, double scale) {
    this.rounds = rounds;
    this.scale = scale;
  }

  /** Every load on every store, with the stores of one load next to each other. */
  static List<Trial> trials(List<Store> stores, List<Load> loads) {
    return loads.stream()
        .flatMap(load -> stores.stream().map(store -> new Trial(store, load)))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /**
   * Warms the stores up, and then lets the trials take turns, backwards in every other round. A
   * turn with busy compilers is repeated, as long as that does not double the number of turns.
   */
  Results compare(List<Trial> trials) throws Exception {
    for (Store store : trials.stream().map(Trial::store).distinct().toList()) {
      warm(store, loadsOf(store, trials));
    }
    Map<Trial, Turns> all = new LinkedHashMap<>();
    int repeats = scale < 1 ? 0 : rounds * trials.size();
    int disturbed = 0;
    for (int round = 1; round <= rounds; round++) {
      Text.say("round %d of %d", round, rounds);
      for (Trial trial : round % 2 == 1 ? trials : Lists.reverse(trials)) {
        Watched turn = watchedTurn(trial);
        for (; !turn.isQuiet() && repeats > 0; repeats--) {
          turn = watchedTurn(trial);
        }
        disturbed += turn.isQuiet() ? 0 : 1;
        all.computeIfAbsent(trial, first -> new Turns()).reports().add(turn.report());
      }
    }
    if (disturbed > 0) {
      remarks.add(
          Text.line("Compilers were busy in %d of %d turns.", disturbed, rounds * trials.size()));
    }
    return new Results(all);
  }

  /**
   * Like {@link #compare}, for stores that hold their keys already and took long to load. The time
   * is bounded, and a store that fails loses only its own turns.
   */
  Results survey(List<Trial> trials, double warmSecondsMax, double turnSeconds) {
    for (Store store : trials.stream().map(Trial::store).distinct().toList()) {
      attempt(
          "The warm-up of " + store.name(),
          () -> warm(store, loadsOf(store, trials), warmSecondsMax));
    }
    return turns(trials, turnSeconds);
  }

  /** The rounds of {@link #survey}. A store comes to rest before the next one has its turn. */
  Results turns(List<Trial> trials, double seconds) {
    Map<Trial, Turns> all = new LinkedHashMap<>();
    Multiset<Store> failures = HashMultiset.create();
    for (int round = 1; round <= rounds; round++) {
      for (Trial trial : round % 2 == 1 ? trials : Lists.reverse(trials)) {
        Store store = trial.store();
        String name =
            Text.line("%s (%s, %,d keys)", store.name(), trial.load(), trial.load().keys());
        Event one =
            () -> {
              LoadReport turn = turn(store, trial.load(), seconds);
              Text.say(
                  "%s: %,.0f a second, %.1f us of server CPU",
                  name, turn.opsPerSecond(), turn.cpu().serverMicros());
              all.computeIfAbsent(trial, first -> new Turns()).reports().add(turn);
              rest(store, REST_SECONDS_MAX);
            };
        if (failures.count(store) < FAILURES_MAX && !attempt("A turn of " + name, one)) {
          failures.add(store);
        }
      }
    }
    return new Results(all);
  }

  /** Runs a step without which a part can go on. Its failure is reported, and fails the command. */
  boolean attempt(String what, Event step) {
    try {
      step.run();
      return true;
    } catch (Exception | LinkageError failure) {
      Text.say("bench/run: %s failed: %s", what, Text.reason(failure));
      remarks.add(what + " failed.");
      hasGaps = true;
      return false;
    }
  }

  /** Whether any {@link #attempt} has failed. */
  boolean hasGaps() {
    return hasGaps;
  }

  /** Waits until the servers have ended what they do after a load, such as merges. */
  void rest(Store store, double secondsMax) throws InterruptedException {
    long start = System.nanoTime();
    double cores;
    do {
      double before = Linux.cpuSeconds(store.servers());
      Thread.sleep(REST_POLL_MILLIS);
      cores = (Linux.cpuSeconds(store.servers()) - before) * 1e3 / REST_POLL_MILLIS;
    } while (cores > RESTING_CORES && secondsSince(start) < secondsMax * scale);
  }

  private static List<Load> loadsOf(Store store, List<Trial> trials) {
    return trials.stream().filter(trial -> trial.store().equals(store)).map(Trial::load).toList();
  }

  /** Warm code is compiled again when a pause or another load takes it down a new path. */
  private Watched watchedTurn(Trial trial) throws Exception {
    List<ProcessHandle> processes = new ArrayList<>(trial.store().servers());
    processes.add(ProcessHandle.current());
    long start = System.nanoTime();
    double before = Linux.compilerSeconds(processes);
    LoadReport report = turn(trial.store(), trial.load(), TURN_SECONDS);
    double cores = (Linux.compilerSeconds(processes) - before) / secondsSince(start);
    return new Watched(report, cores <= QUIET_CORES);
  }

  /** Writes the keys, and runs the loads until the compilers of servers and client are quiet. */
  void warm(Store store, List<Load> loads) throws Exception {
    boolean isKnown = loads.stream().allMatch(load -> served.contains(new Served(store, load)));
    double limit = isKnown ? WARM_SECONDS_MAX : FIRST_WARM_SECONDS_MAX;
    preload(store, loads.get(0));
    warm(store, loads, limit);
  }

  /** The same for a store that holds its keys, for at most {@code limit} seconds. */
  void warm(Store store, List<Load> loads, double limit) throws Exception {
    String workloads =
        loads.stream()
            .map(load -> load.workload().word())
            .distinct()
            .collect(Collectors.joining(", "));
    warm(
        store.name() + ": " + workloads,
        store.servers(),
        limit,
        seconds -> {
          for (Load load : loads) {
            run(store, load, 0, seconds / loads.size());
          }
        });
  }

  /** Repeats a step until the compilers of a new server and of the client are quiet. */
  void warm(String name, long pid, Step step) throws Exception {
    warm(
        name,
        ProcessHandle.of(pid).filter(each -> !each.equals(ProcessHandle.current())).stream()
            .toList(),
        FIRST_WARM_SECONDS_MAX,
        seconds -> step.run(seconds * scale));
  }

  private void warm(String name, List<ProcessHandle> servers, double limit, Step step)
      throws Exception {
    List<ProcessHandle> processes = new ArrayList<>(servers);
    processes.add(ProcessHandle.current());
    long start = System.nanoTime();
    double cores;
    do {
      long stepStart = System.nanoTime();
      double before = Linux.compilerSeconds(processes);
      step.run(WARM_STEP_SECONDS);
      cores = (Linux.compilerSeconds(processes) - before) / secondsSince(stepStart);
    } while (cores > QUIET_CORES && secondsSince(start) < (limit - 1) * scale);
    String outcome =
        Text.line(
            "The warm-up of \"%s\" ended after %.0f s, while compilers used %.2f of a core.",
            name, secondsSince(start), cores);
    Text.say("%s", outcome);
    if (cores > QUIET_CORES) {
      remarks.add(outcome);
    }
  }

  /** Writes every key of a load once. The preload of {@link LoadRun} would retry a failed put. */
  void preload(Store store, Load load) {
    KeyNames names = new KeyNames(LoadConfig.KEY_BYTES_DEFAULT);
    Target client = store.clients().get(0);
    int outstanding = Math.min(FILL_OUTSTANDING, load.outstanding());
    fill(
        keysOf(load),
        outstanding,
        key -> client.put(names.key(key), value(load.valueBytes(), key)));
  }

  /** Random text that differs from number to number, so that no store can compress it. */
  static ByteString value(int length, int number) {
    int start = new SplittableRandom(number).nextInt(TEXT.size() - length);
    return TEXT.substring(start, start + length);
  }

  private static ByteString randomText() {
    byte[] bytes = new byte[4 << 20];
    new SplittableRandom(1).nextBytes(bytes);
    return ByteString.copyFrom(Base64.getEncoder().encode(bytes));
  }

  /** One turn, which should be long enough to need no median. */
  Turns once(Store store, Load load, double seconds) throws Exception {
    return new Turns(List.of(turn(store, load, seconds)));
  }

  /** One turn that starts {@code rate} calls a second, whether or not they are answered. */
  Turns paced(Store store, Load load, double rate, double seconds) throws Exception {
    return new Turns(List.of(checked(store, load, unchecked(store, load, 0, seconds, rate))));
  }

  /** The same with a ramp, and failed calls are only counted. A rate of 0 means a closed loop. */
  LoadReport steady(Store store, Load load, double rate, double seconds) throws Exception {
    return unchecked(store, load, RAMP_SECONDS, seconds, rate);
  }

  private LoadReport turn(Store store, Load load, double seconds) throws Exception {
    // A shortened turn can end before any call of its ramp is answered.
    LoadReport report = run(store, load, scale < 1 ? 0 : RAMP_SECONDS, seconds);
    if (report.ops() == 0) {
      throw new IOException(store.name() + " answered nothing in a turn of " + load);
    }
    return report;
  }

  /** Runs a load in turns without a ramp, for as long as an event takes in another thread. */
  Turns during(Event event, Store store, Load load) throws Exception {
    Future<?> task = start("event", event);
    try {
      List<LoadReport> reports = new ArrayList<>();
      do {
        reports.add(run(store, load, 0, EVENT_TURN_SECONDS));
      } while (!task.isDone());
      task.get();
      return new Turns(reports);
    } finally {
      task.cancel(true);
    }
  }

  /** Runs an event in a new thread. */
  static Future<?> start(String name, Event event) {
    FutureTask<?> task =
        new FutureTask<>(
            () -> {
              event.run();
              return true;
            });
    new Thread(task, name).start();
    return task;
  }

  /** Makes {@code count} calls, some at a time. */
  static void fill(int count, int outstanding, IntFunction<CompletableFuture<?>> call) {
    Deque<CompletableFuture<?>> sent = new ArrayDeque<>();
    for (int i = 0; i < count; i++) {
      if (sent.size() == outstanding) {
        sent.remove().join();
      }
      sent.add(call.apply(i).orTimeout(1, TimeUnit.MINUTES));
    }
    sent.forEach(CompletableFuture::join);
  }

  static double secondsOf(Event event) throws Exception {
    long start = System.nanoTime();
    event.run();
    return secondsSince(start);
  }

  static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  /** What a reader of the figures since the last call should know. */
  List<String> takeRemarks() {
    List<String> taken = List.copyOf(remarks);
    remarks.clear();
    return taken;
  }

  private int keysOf(Load load) {
    return scale < 1 ? Math.min(load.keys(), SHORTENED_KEYS_MAX) : load.keys();
  }

  private LoadReport run(Store store, Load load, double ramp, double seconds)
      throws IOException, InterruptedException {
    return checked(store, load, unchecked(store, load, ramp, seconds, 0));
  }

  private LoadReport unchecked(Store store, Load load, double ramp, double seconds, double rate)
      throws IOException, InterruptedException {
    LoadConfig config =
        new LoadConfig(
            load.workload(),
            rate > 0 ? PACED_OUTSTANDING : load.outstanding(),
            Math.max(TURN_SECONDS_MIN, seconds * scale),
            ramp,
            rate,
            keysOf(load),
            LoadConfig.KEY_BYTES_DEFAULT,
            load.valueBytes(),
            Optional.empty(),
            LoadConfig.TIMEOUT_DEFAULT,
            store.servers());
    served.add(new Served(store, load));
    return LoadRun.runOn(store.clients(), List.of(config), false, Progress.NONE).get(0);
  }

  private static LoadReport checked(Store store, Load load, LoadReport report) throws IOException {
    Optional<String> problem = LoadReport.problem(List.of(report));
    if (problem.isPresent()) {
      throw new IOException(store.name() + ", " + load + ": " + problem.get());
    }
    return report;
  }
}
