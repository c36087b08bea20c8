package io.flotilla.bench.simulation.mix;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.model.ReferenceModel;
import io.flotilla.bench.simulation.workload.RedisWorkload;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Every node has a Redis port, on which the {@link RedisWorkload} runs. */
final class RedisClients implements Activity {
  private static final int UNORDERED_OF = 4;
  private static final long SWEEP_PAUSE_NANOS = 700_000_000L;

  private final RandomGenerator random;
  private Optional<RedisWorkload> load = Optional.empty();

  RedisClients(RandomGenerator random) {
    this.random = random;
  }

  @Override
  public void install(Run run) {
    run.cluster.nodes().forEach(node -> node.serveRedis(random.nextInt(UNORDERED_OF) != 0));
    // With tiny pages, a few dozen elements make a tree of several levels.
    run.cluster
        .nodes()
        .forEach(node -> node.useRedisPages(64 << random.nextInt(3), SWEEP_PAUSE_NANOS));
  }

  @Override
  public void prepare(Run run) {
    load =
        Optional.of(
            new RedisWorkload(
                run.cluster, key -> run.changesOf(ByteString.copyFromUtf8(key)), random));
    run.await(load.get().prepare());
  }

  @Override
  public void start(Run run, long nanos) {
    load.orElseThrow().start(nanos, run.exclusions.clients());
  }

  @Override
  public void finish(Run run) {
    run.cluster.awaitLatestLevel();
    load.orElseThrow().finish(run.exclusions.clients());
  }

  @Override
  public void judge(Run run, ReferenceModel model) {
    load.orElseThrow().reached().forEach(run::reached);
  }
}
