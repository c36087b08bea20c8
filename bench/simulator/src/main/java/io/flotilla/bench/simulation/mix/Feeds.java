package io.flotilla.bench.simulation.mix;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.model.ReferenceModel;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.shardkv.history.HistoryLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Nodes keep their history on disk, sometimes too little of it or too briefly, and a {@link
 * JudgedFeed} follows it. After the repair, another feed reads everything from the start. One of
 * the two uses plain gRPC.
 */
final class Feeds implements Activity {
  private final RandomGenerator random;
  private final FeedSpec spec;
  private final boolean isFirstPlain;
  private Optional<JudgedFeed> running = Optional.empty();

  Feeds(RandomGenerator random) {
    this.random = random;
    this.spec =
        FeedSpec.prefix(random.nextBoolean() ? ByteString.EMPTY : MixedKeys.prefix(""))
            .every(Duration.ofMillis(random.nextInt(100, 2_000)));
    this.isFirstPlain = random.nextBoolean();
  }

  @Override
  public void install(Run run) {
    Duration age =
        random.nextBoolean() ? Duration.ofDays(1) : Duration.ofSeconds(1L << random.nextInt(6));
    HistoryLimits limits = new HistoryLimits(16_384L << random.nextInt(8), age);
    run.cluster.nodes().forEach(node -> node.keepHistory(limits));
    run.applied.keepOnDisk(age);
  }

  @Override
  public void start(Run run, long nanos) {
    running =
        Optional.of(new JudgedFeed(run, isFirstPlain ? Route.PLAIN : Route.LIBRARY, spec, "feed"));
    running.get().start(Optional.empty());
  }

  @Override
  public void finish(Run run) {
    run.cluster.awaitLatestLevel();
    running.orElseThrow().finish();
    long[] start = new long[run.cluster.config().shards()];
    JudgedFeed late =
        new JudgedFeed(run, isFirstPlain ? Route.LIBRARY : Route.PLAIN_IN_CALM, spec, "late feed");
    late.start(Optional.of(Cut.of(run.cluster.id(), Instant.EPOCH, start)));
    late.finish();
  }

  @Override
  public void judge(Run run, ReferenceModel model) {
    run.reached("feed too old", 0);
  }
}
