package io.flotilla.bench.drill.report;

import io.flotilla.bench.drill.history.Backlog;
import io.flotilla.bench.drill.history.Request;
import io.flotilla.sim.history.OpStatus;
import io.flotilla.sim.plan.Budget;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/**
 * Follows the requests of a running drill, so that it can stop at an exceeded budget. Its memory
 * does not grow with their number. Any thread.
 *
 * <p>The longest pause and the number of failures only grow, so they exceed their limits in the
 * final verdict too. The p99 can fall again, and that of the first few requests is mere chance. It
 * is therefore taken as if fast requests filled the count up to {@link #SAMPLES_MIN}.
 */
public final class CostMeter implements Request.Watcher, Closeable {
  private static final long SAMPLES_MIN = 10_000;
  private static final int DIGITS = 3;

  private final Budget budget;
  private final int shardCount;
  private final TimingFile timings;
  private final PauseTracker pauses = new PauseTracker();
  private final Histogram latencies = new Histogram(DIGITS);
  private Pause longest = Pause.NONE;
  private long failed;
  private Optional<TestCase> excess = Optional.empty();

  /**
   * @param directory has room for a temporary file
   */
  public CostMeter(Budget budget, int shardCount, Path directory) throws IOException {
    this.budget = budget;
    this.shardCount = shardCount;
    this.timings = new TimingFile(directory);
  }

  @Override
  public synchronized void begun(Request request) {
    pauses.begin(OperationTiming.of(request, shardCount));
  }

  @Override
  public synchronized void ended(Request request, OpStatus status, long nanos) {
    OperationTiming call = OperationTiming.of(request, shardCount).ended(status, nanos);
    timings.write(call);
    longest = Pause.longest(Stream.of(longest, pauses.end(call)));
    if (call.isAcknowledged()) {
      latencies.recordValue(call.latency());
    } else {
      failed++;
    }
  }

  /** If the budget asks to abort, the first limit that this or an earlier check found exceeded. */
  public synchronized Optional<String> check(Backlog backlog) {
    if (budget.abort() && excess.isEmpty()) {
      excess = firstExcess(backlog);
    }
    return excess.map(TestCase::message);
  }

  /** Whether a limit is exceeded so far, also if the budget does not ask to abort. */
  public synchronized boolean isExceeded(Backlog backlog) {
    return excess.isPresent() || firstExcess(backlog).isPresent();
  }

  private Optional<TestCase> firstExcess(Backlog backlog) {
    Pause pause = Pause.longest(Stream.of(longest, pauses.longestOpen(backlog.nowNanos())));
    return Budgets.check(budget, pause.millis(), pause.subject(), failed, p99Millis(backlog))
        .stream()
        .filter(TestCase::hasFailed)
        .findFirst();
  }

  /** What a check has found. It fails the drill, whatever the later requests do. */
  public synchronized Optional<TestCase> excess() {
    return excess;
  }

  /** Hands every request to {@code consumer}. Call it once, after the last one has ended. */
  public synchronized void read(Consumer<OperationTiming> consumer) throws IOException {
    timings.read(consumer);
  }

  /** A request that is overdue counts with the latency that it has already. */
  private double p99Millis(Backlog backlog) {
    if (budget.maxP99().isEmpty()) {
      return 0;
    }
    Histogram all = new Histogram(DIGITS);
    all.add(latencies);
    all.recordValueWithExpectedInterval(backlog.lateNanos(), backlog.intervalNanos());
    all.recordValueWithCount(0, Math.max(0, SAMPLES_MIN - all.getTotalCount()));
    return all.lowestEquivalentValue(all.getValueAtPercentile(99)) / Cost.NANOS_A_MILLI;
  }

  @Override
  public synchronized void close() throws IOException {
    timings.close();
  }
}
