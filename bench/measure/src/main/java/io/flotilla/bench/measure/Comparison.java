package io.flotilla.bench.measure;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import io.flotilla.bench.stats.Ratio;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * The one way to compare. The sides take short turns, forwards and then backwards, so that a steady
 * drift of the machine's speed cancels out. The turns of one pass are a pair for a {@link Ratio}.
 * Only the width of the intervals and the clock end a comparison, never the ratios themselves.
 *
 * <p>Merges and compactions outlast a turn. So the next turn waits until all servers rest, and what
 * they did meanwhile lengthens their own last turn. If they work during a rival's turn, that is
 * charged to them too, and the rival's turn is taken again.
 */
final class Comparison {
  /** Fewer passes would say too little about their own noise. */
  static final int PASSES_MIN = 6;

  /** Linux counts processor time in steps of 10 ms, so a shorter look would show nothing. */
  private static final double POLL_SECONDS = 0.15;

  /** A server that uses less than this share of a core only keeps its groups alive. */
  private static final double RESTING_CORES = 0.07;

  /** The longest wait for rest between two turns, in turns. A store may never come to rest. */
  private static final int REST_TURNS_MAX = 4;

  /** The same before the first turn and after the last, where no later look would see the work. */
  private static final int OUTER_REST_TURNS_MAX = 15;

  /** A side that has failed so often gets no more turns, which would each wait for a deadline. */
  private static final int FAILURES_MAX = 3;

  /** The clock and the processors, which tests replace. */
  interface Machine {
    double seconds();

    void sleep(double seconds) throws InterruptedException;

    double cpuSeconds(List<Long> pids);
  }

  /** A turn, and the processor time of its servers in it and after it. */
  private static final class Account {
    final Turn turn;
    final double cpuSeconds;

    double lateCpuSeconds;

    Account(Turn turn, double cpuSeconds) {
      this.turn = turn;
      this.cpuSeconds = cpuSeconds;
    }

    /** The late work counts as if it had been done at the pace of the turn. */
    Turn settled() {
      return turn.stretched(cpuSeconds > 0 ? 1 + lateCpuSeconds / cpuSeconds : 1);
    }
  }

  private final Machine machine;
  private final List<Side> sides;
  private final TurnSchedule schedule;
  private final BiPredicate<String, Driver.Event> attempt;
  private final Map<Side, List<Account>> accounts = new HashMap<>();
  private final Multiset<Side> failures = HashMultiset.create();
  private final Map<List<Long>, Account> lastOfServers = new HashMap<>();
  private final Map<List<Long>, Double> cpuAtLook = new HashMap<>();
  private double timeOfLook;
  private int turns;
  private int retaken;

  /**
   * @param attempt runs a named step, reports its failure, and returns whether it succeeded
   */
  Comparison(
      Machine machine,
      List<Side> sides,
      TurnSchedule schedule,
      BiPredicate<String, Driver.Event> attempt) {
    this.machine = machine;
    this.sides = sides;
    this.schedule = schedule;
    this.attempt = attempt;
  }

  /** Returns the turns of each side, in the order of the sides. A side that failed has none. */
  List<Turns> run() throws InterruptedException {
    double start = machine.seconds();
    look();
    rest(OUTER_REST_TURNS_MAX);
    int passes = 0;
    double elapsed;
    do {
      for (Side side : Iterables.concat(sides, Lists.reverse(sides))) {
        take(side);
      }
      passes += 2;
      elapsed = machine.seconds() - start;
    } while (passes < PASSES_MIN
        || (!isNarrow() && elapsed / passes * (passes + 2) <= schedule.limit()));
    rest(OUTER_REST_TURNS_MAX);
    return sides.stream().map(this::turnsOf).toList();
  }

  private void take(Side side) throws InterruptedException {
    List<Account> taken = accounts.computeIfAbsent(side, first -> new ArrayList<>());
    int before = taken.size();
    while (taken.size() == before && failures.count(side) < FAILURES_MAX) {
      if (!attempt.test("A turn of " + side.name(), () -> turn(side).ifPresent(taken::add))) {
        failures.add(side);
      }
      rest(REST_TURNS_MAX);
    }
  }

  /** Empty if a rival has disturbed it. At most a third of the turns are taken again. */
  private Optional<Account> turn(Side side) throws Exception {
    double before = machine.cpuSeconds(side.pids());
    cpuAtLook.remove(side.pids());
    Turn turn = side.step().run(schedule.turn());
    Account account = new Account(turn, machine.cpuSeconds(side.pids()) - before);
    lastOfServers.put(side.pids(), account);
    turns++;
    if (look() && 3 * retaken < turns) {
      retaken++;
      return Optional.empty();
    }
    return Optional.of(account);
  }

  private void rest(int turnsMax) throws InterruptedException {
    double end = machine.seconds() + turnsMax * schedule.turn();
    do {
      machine.sleep(Math.min(POLL_SECONDS, schedule.turn()));
    } while (look() && machine.seconds() < end);
  }

  /** Charges the work of busy servers since the last look to their last turn; true if any. */
  private boolean look() {
    double seconds = machine.seconds() - timeOfLook;
    timeOfLook += seconds;
    boolean isBusy = false;
    for (List<Long> pids : sides.stream().map(Side::pids).distinct().toList()) {
      double cpu = machine.cpuSeconds(pids);
      double used = cpu - cpuAtLook.getOrDefault(pids, cpu);
      cpuAtLook.put(pids, cpu);
      if (used > RESTING_CORES * pids.size() * seconds) {
        isBusy = true;
        Optional.ofNullable(lastOfServers.get(pids)).ifPresent(last -> last.lateCpuSeconds += used);
      }
    }
    return isBusy;
  }

  private boolean isNarrow() {
    List<Turns> sound =
        sides.stream().map(this::turnsOf).filter(turns -> !turns.all().isEmpty()).toList();
    return sound.stream().allMatch(each -> each.over(sound.get(0), schedule.figure()).isNarrow());
  }

  private Turns turnsOf(Side side) {
    List<Account> taken =
        failures.count(side) < FAILURES_MAX ? accounts.getOrDefault(side, List.of()) : List.of();
    return new Turns(taken.stream().map(Account::settled).toList());
  }
}
