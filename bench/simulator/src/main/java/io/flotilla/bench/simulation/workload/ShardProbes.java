package io.flotilla.bench.simulation.workload;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.client.ClientConfig;
import io.flotilla.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A light load that notices when a shard stops serving. Each shard has one key and one client,
 * which reads and appends through the library with its default deadline.
 */
public final class ShardProbes {
  private static final long RETRY_NANOS = 10_000_000L;

  private final Simulation simulation;
  private final RandomGenerator random;
  private final Recorder recorder = new Recorder();
  private final List<Probe> probes = new ArrayList<>();

  /** The shards that owe an answer, and since when. */
  private final TreeMap<Integer, Long> waitingSince = new TreeMap<>();

  private Cost ended = new Cost(0, 0, 0);
  private long lastFailureNanos;

  /**
   * What the clients have suffered so far.
   *
   * @param pauseNanos the longest wait for a shard, over all retries
   * @param failedInTurn how many calls have failed one after the other. Of calls that overlap, only
   *     one counts, so the number does not depend on that of the shards.
   */
  public record Cost(long pauseNanos, int shard, long failedInTurn) {
    private Cost withPause(long nanos, int of) {
      return nanos > pauseNanos ? new Cost(nanos, of, failedInTurn) : this;
    }
  }

  private record Probe(Keys.Key key, WorkloadClient client) {}

  public ShardProbes(SimCluster cluster) {
    this.simulation = cluster.simulation();
    this.random = simulation.random("probes");
    ClientApi library =
        new LibraryApi(cluster, "client", ClientConfig.of(cluster.addresses()).deadline());
    ClientApis apis = new ClientApis(library, library, library);
    int shards = cluster.config().shards();
    TreeMap<Integer, String> keys = new TreeMap<>();
    for (int number = 0; keys.size() < shards; number++) {
      String key = "key" + number;
      keys.putIfAbsent(KeySlot.shard(ByteString.copyFromUtf8(key), shards), key);
    }
    keys.forEach((shard, key) ->
        probes.add(
            new Probe(
                new Keys.Key(key, Keys.Style.APPENDED),
                new WorkloadClient(simulation, apis, recorder, List.of(key), "c" + shard))));
    simulation.afterEveryEvent(recorder::check);
  }

  public Recorder recorder() {
    return recorder;
  }

  /** Reads or writes the shard's key, unless its client is still waiting. */
  public void call(int shard) {
    if (!waitingSince.containsKey(shard)) {
      callUntilServed(shard, random.nextBoolean());
    }
  }

  /** Reads every key, so that a lost write shows. No client may be waiting. */
  public void readAll() {
    IntStream.range(0, probes.size()).forEach(shard -> callUntilServed(shard, true));
  }

  /** Whether some client has been waiting for at least this long. */
  public boolean hasWaited(long nanos) {
    return waitingSince.values().stream().anyMatch(begun -> simulation.now() - begun >= nanos);
  }

  /** The cost up to now, with the calls that are still waiting. */
  public Cost cost() {
    Cost cost = ended;
    for (Map.Entry<Integer, Long> each : waitingSince.entrySet()) {
      cost = cost.withPause(simulation.now() - each.getValue(), each.getKey());
    }
    return cost;
  }

  public boolean isIdle() {
    return waitingSince.isEmpty();
  }

  /** A history shows a pause only as long as somebody asks, so a failed call is repeated. */
  private void callUntilServed(int shard, boolean isRead) {
    Probe probe = probes.get(shard);
    waitingSince.putIfAbsent(shard, simulation.now());
    long begun = simulation.now();
    Runnable then =
        () -> {
          if (probe.client.hasFailed()) {
            countFailure(begun);
            simulation.at(
                RETRY_NANOS, "a client tries again", () -> callUntilServed(shard, isRead));
          } else {
            ended = cost();
            waitingSince.remove(shard);
          }
        };
    if (isRead) {
      probe.client.read(probe.key.name(), then);
    } else {
      probe.client.write(probe.key, then);
    }
  }

  private void countFailure(long begunNanos) {
    if (begunNanos >= lastFailureNanos) {
      lastFailureNanos = simulation.now();
      ended = new Cost(ended.pauseNanos(), ended.shard(), ended.failedInTurn() + 1);
    }
  }
}
