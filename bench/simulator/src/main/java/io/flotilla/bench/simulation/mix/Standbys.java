package io.flotilla.bench.simulation.mix;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.cluster.ClusterConfig;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.bench.simulation.cluster.SimStandby;
import io.flotilla.bench.simulation.model.ReferenceModel;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.mirror.MirrorListener;
import io.flotilla.copies.mirror.Promotion;
import io.flotilla.shardkv.store.row.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.random.RandomGenerator;

/**
 * Mirrors the cluster to a standby of another shape. Mirrors and promotions are killed and run side
 * by side, and the standby's node crashes while its shards move. The promoted standby must be the
 * primary at one cut, and no version may repeat.
 */
final class Standbys implements Activity, MirrorListener {
  private static final long MILLI = 1_000_000;
  private static final int GROUPS = 2;

  private final RandomGenerator random;
  private final Duration interval;
  private final List<SimStandby.Job<?>> processes = new ArrayList<>();
  private final List<Cut> cuts = new ArrayList<>();
  private Optional<SimStandby> standby = Optional.empty();
  private Optional<Promotion.Reached> promoted = Optional.empty();
  private Optional<CopiedRows> rows = Optional.empty();

  Standbys(RandomGenerator random) {
    this.random = random;
    this.interval = Duration.ofMillis(random.nextLong(200, 1_000));
  }

  @Override
  public void prepare(Run run) {
    ClusterConfig shape = run.cluster.config().with(1, GROUPS).withShards(1 << random.nextInt(6));
    standby = Optional.of(new SimStandby(run.cluster, shape));
  }

  @Override
  public void start(Run run, long nanos) {
    long promoteFrom = random.nextLong(nanos / 2, 3 * nanos / 2);
    for (long at = 0; at < nanos; at += random.nextLong(700 * MILLI)) {
      boolean mayPromote = at >= promoteFrom;
      run.simulation.at(at, "standby", () -> disturb(run, mayPromote));
    }
  }

  private void disturb(Run run, boolean mayPromote) {
    SimCluster cluster = standby.orElseThrow().cluster();
    ClusterNode node = cluster.nodes().get(0);
    if (!node.process().isAlive()) {
      node.restart();
    }
    int choice = random.nextInt(10);
    if (mayPromote && choice < 4) {
      SimStandby.Job<?> promotion = promote();
      run.simulation.at(random.nextLong(30 * MILLI), "kill a promotion", promotion::kill);
    } else if (choice == 4 || processes.stream().noneMatch(SimStandby.Job::isRunning)) {
      mirror();
    } else if (choice == 5) {
      processes.forEach(SimStandby.Job::kill);
    } else if (choice == 6) {
      node.process().crash(random.nextBoolean());
    } else if (choice >= 8) {
      var unused =
          cluster
              .operator()
              .admin()
              .move(random.nextInt(cluster.config().shards()), 1 + random.nextInt(GROUPS));
    }
  }

  private SimStandby.Job<?> mirror() {
    SimStandby.Job<?> mirror = standby.orElseThrow().mirror(interval, this);
    processes.add(mirror);
    return mirror;
  }

  private SimStandby.Job<?> promote() {
    SimStandby.Job<Optional<Promotion.Reached>> promotion = standby.orElseThrow().promote(false);
    var unused = promotion.end().thenAccept(reached -> promoted = reached);
    processes.add(promotion);
    return promotion;
  }

  @Override
  public void reached(Cut cut, long changes) {
    cuts.add(cut);
  }

  @Override
  public void finish(Run run) {
    SimCluster cluster = standby.orElseThrow().cluster();
    processes.forEach(SimStandby.Job::kill);
    if (!cluster.nodes().get(0).process().isAlive()) {
      cluster.nodes().get(0).restart();
    }
    run.await("the standby has started", cluster.nodes().get(0)::isStarted);
    run.awaitSlowly("the standby is promoted", () -> isPromoted(run));
    run.await(cluster.operator().put("after the promotion", ""));
    rows = Optional.of(CopiedRows.read(run, cluster));
  }

  /** Only a standby that is in the middle of a copy gets a mirror again. */
  private boolean isPromoted(Run run) {
    SimStandby.Job<?> promotion = promote();
    run.await("a promotion ends", promotion.end()::isDone);
    if (promotion.end().isCompletedExceptionally()) {
      int known = cuts.size();
      SimStandby.Job<?> mirror = mirror();
      run.await("the standby is at a cut", () -> cuts.size() > known || !mirror.isRunning());
      return false;
    }
    return true;
  }

  @Override
  public void judge(Run run, ReferenceModel model) {
    int shards = run.cluster.config().shards();
    long[] positions = promoted.orElseThrow().token().positions(run.cluster.id(), 0, shards);
    for (int shard = 0; shard < shards; shard++) {
      for (Cut cut : cuts) {
        Check.that(cut.position(shard) <= positions[shard], "standby: it has lost the %s", cut);
      }
    }
    SortedMap<ByteString, Row> expected = CopiedRows.originals(run, positions);
    expected.put(ByteString.copyFromUtf8("after the promotion"), Row.of(ByteString.EMPTY, 0));
    rows.orElseThrow().requireEqual("standby", expected);
    rows.orElseThrow().requireNewVersions("standby", run);
    run.reached("standby at a cut", cuts.size());
  }
}
