package io.flotilla.bench.drill.report;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.sim.history.FaultLine;
import io.flotilla.sim.history.HistoryLine;
import io.flotilla.sim.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The clients' view of a drill, computed from its history. Pure.
 *
 * @param seconds the duration of the load, without the final reads
 * @param all the cost of the whole load
 * @param reads acknowledged reads
 * @param moments the load in intervals of equal length
 * @param faults each fault with its cost
 * @param shards the longest wait on each shard, in descending order
 */
public record Analysis(
    double seconds,
    Cost all,
    long reads,
    List<Moment> moments,
    List<FaultCost> faults,
    List<ShardWait> shards) {
  private static final int MOMENTS_MAX = 240;
  private static final double NANOS_A_SECOND = 1e9;
  private static final double MOMENT_SECONDS_MIN = 0.25;

  /**
   * One interval of the load.
   *
   * @param atSeconds its start, relative to the load's
   * @param cost of the operations that ended in it
   */
  public record Moment(double atSeconds, double seconds, Cost cost) {}

  /**
   * A fault or configuration change.
   *
   * @param what its description
   * @param atSeconds when it began
   * @param seconds its duration, or 0 if it has none
   * @param cost of all operations pending between its start and the next fault's
   */
  public record FaultCost(String what, double atSeconds, double seconds, Cost cost) {}

  /** The longest wait of an operation on a shard. */
  public record ShardWait(int shard, double unavailableMillis) {}

  /** Collects the lines of one history in any order and computes the analysis. One thread. */
  public static final class Collector implements Consumer<HistoryLine> {
    private final long end;
    private final int shardCount;
    private final List<OperationTiming> operations = new ArrayList<>();
    private final List<FaultLine> faults = new ArrayList<>();
    private final Map<Integer, Long> longestWaits = new TreeMap<>();

    /**
     * @param endNanos when the load ended and the last reading began
     * @param shardCount of the cluster
     */
    public Collector(long endNanos, int shardCount) {
      this.end = endNanos;
      this.shardCount = shardCount;
    }

    @Override
    public void accept(HistoryLine line) {
      if (line instanceof FaultLine fault) {
        faults.add(fault);
      } else if (line instanceof Operation operation && operation.call() < end) {
        OperationTiming seen = OperationTiming.of(operation);
        operations.add(seen);
        if (seen.isAcknowledged()) {
          int shard = KeySlot.shard(ByteString.copyFromUtf8(operation.key()), shardCount);
          longestWaits.merge(shard, seen.returned() - seen.call(), Math::max);
        }
      }
    }

    /** The analysis of the lines so far. */
    public Analysis analysis() {
      operations.sort(Comparator.comparingLong(OperationTiming::call));
      faults.sort(Comparator.comparingLong(FaultLine::call));
      long start = operations.isEmpty() ? end : operations.get(0).call();
      double seconds = Math.max(MOMENT_SECONDS_MIN, (end - start) / NANOS_A_SECOND);
      return new Analysis(
          seconds,
          Cost.of(operations, start, end),
          operations.stream().filter(each -> each.isRead() && each.isAcknowledged()).count(),
          moments(operations, start, seconds),
          faults(operations, faults, start, end),
          shards(longestWaits));
    }
  }

  private static List<Moment> moments(
      List<OperationTiming> operations, long start, double seconds) {
    double width = Math.max(MOMENT_SECONDS_MIN, seconds / MOMENTS_MAX);
    int count = (int) Math.ceil(seconds / width);
    List<List<OperationTiming>> cut = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      cut.add(new ArrayList<>());
    }
    for (OperationTiming each : operations) {
      double at = (each.last() - start) / NANOS_A_SECOND;
      cut.get(Math.min(count - 1, (int) (at / width))).add(each);
    }
    List<Moment> moments = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long from = start + (long) (i * width * NANOS_A_SECOND);
      long to = start + (long) ((i + 1) * width * NANOS_A_SECOND);
      moments.add(new Moment(i * width, width, Cost.of(cut.get(i), from, to)));
    }
    return moments;
  }

  private static List<FaultCost> faults(
      List<OperationTiming> operations, List<FaultLine> faults, long start, long end) {
    List<FaultCost> costs = new ArrayList<>();
    for (int i = 0; i < faults.size(); i++) {
      FaultLine fault = faults.get(i);
      long from = fault.call();
      long to = i + 1 < faults.size() ? faults.get(i + 1).call() : Math.max(from, end);
      List<OperationTiming> open =
          operations.stream().filter(each -> each.call() < to && each.returned() >= from).toList();
      costs.add(
          new FaultCost(
              fault.what(),
              (from - start) / NANOS_A_SECOND,
              (fault.returned().orElse(from) - from) / NANOS_A_SECOND,
              Cost.of(open, from, to)));
    }
    return costs;
  }

  private static List<ShardWait> shards(Map<Integer, Long> longestWaits) {
    return longestWaits.entrySet().stream()
        .map(each -> new ShardWait(each.getKey(), each.getValue() / Cost.NANOS_A_MILLI))
        .sorted(Comparator.comparingDouble(ShardWait::unavailableMillis).reversed())
        .toList();
  }
}
