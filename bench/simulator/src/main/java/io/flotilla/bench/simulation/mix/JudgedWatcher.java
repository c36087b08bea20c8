package io.flotilla.bench.simulation.mix;

import io.flotilla.base.check.Check;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.bench.simulation.judge.Truth;
import io.flotilla.bench.simulation.model.Ledger.Change;
import io.flotilla.bench.simulation.workload.WorkloadClient;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.sim.Simulation;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ScanRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** An application that scans, watches, pauses and resumes, and checks all that it gets. */
public final class JudgedWatcher {
  private static final long PAUSE_NANOS_MAX = 2_000_000_000L;
  private static final int RESUMED_OF = 40;
  private static final Pattern GAP = Pattern.compile("shard (\\d+) after version (\\d+)");

  private final Simulation simulation;
  private final String clusterId;
  private final Truth truth;
  private final AppliedChanges applied;
  private final WatchSpec spec;
  private final FlotillaClient client;
  private final RandomGenerator random;
  private long[] seen;
  private Optional<WatchToken> first = Optional.empty();
  private long delivered;
  private long gaps;

  public JudgedWatcher(
      SimCluster cluster, Truth truth, AppliedChanges applied, WatchSpec spec, String name) {
    this.simulation = cluster.simulation();
    this.clusterId = cluster.id();
    this.truth = truth;
    this.applied = applied;
    this.spec = spec;
    // Longer than the faults last, so no unreachable node excuses a TOO_OLD.
    this.client = cluster.client(name, Duration.ofSeconds(30));
    this.random = simulation.random(name);
    this.seen = new long[cluster.config().shards()];
  }

  /** Scans, and watches from there. */
  public void start() {
    then(
        client.scan(ScanRequest.newBuilder().setPrefix(spec.key()).setLimit(1_000).build()),
        page -> {
          watchFrom(WatchToken.parse(page.getWatchToken()));
          page.getRowsList().forEach(this::checkRow);
        });
  }

  /** Watches from where {@code other} began, which may be far behind it. */
  void follow(JudgedWatcher other) {
    other.first.ifPresentOrElse(this::watchFrom, this::start);
  }

  public boolean hasSeenAll() {
    return IntStream.range(0, seen.length).allMatch(shard -> expected(shard).isEmpty());
  }

  public long delivered() {
    return delivered;
  }

  /** How often it was told that changes are too old. */
  long gaps() {
    return gaps;
  }

  private void watchFrom(WatchToken token) {
    first = first.or(() -> Optional.of(token));
    seen = token.positions(clusterId, 0, seen.length);
    then(client.watch(spec.from(token)), this::read);
  }

  private Optional<Change> expected(int shard) {
    List<Change> changes = applied.ledger().of(shard);
    return changes.subList((int) seen[shard], changes.size()).stream()
        .filter(
            change ->
                spec.isPrefix()
                    ? change.key().startsWith(spec.key()) && !change.isOfLock()
                    : change.key().equals(spec.key()))
        .findFirst();
  }

  private void checkRow(KeyValue row) {
    int shard = KeySlot.shard(row.getKey(), seen.length);
    Row then = applied.ledger().rows(shard, seen[shard]).get(row.getKey());
    Check.that(
        then != null && then.counter() == row.getVersion(),
        "watches: a scan has %s at version %d, which it did not have at the scan's token",
        row.getKey().toStringUtf8(),
        row.getVersion());
  }

  private void read(Watch watch) {
    then(
        watch.next(),
        changes -> {
          for (KeyChange change : changes) {
            check(change);
            if (random.nextInt(RESUMED_OF) == 0) {
              watch.close();
              resumeLater(change);
              return;
            }
          }
          read(watch);
        });
  }

  private void check(KeyChange change) {
    int shard = KeySlot.shard(change.key(), seen.length);
    Optional<Change> next = expected(shard);
    Check.that(
        next.isPresent()
            && next.get().version() == change.version()
            && next.get().key().equals(change.key())
            && next.get().row().map(Row::value).equals(change.value())
            && next.get().isExpired() == change.isExpired(),
        "watches: each change once and in order, but %s comes instead of %s",
        change,
        next);
    seen[shard] = change.version();
    delivered++;
  }

  private void resumeLater(KeyChange last) {
    WatchSpec again =
        spec.isPrefix()
            ? spec.from(WatchToken.parse(last.token().toString()))
            : spec.afterVersion(last.version());
    simulation.at(
        random.nextLong(PAUSE_NANOS_MAX), "resume", () -> then(client.watch(again), this::read));
  }

  /** A gap must be real: the change exists, and no node of the map has kept it. */
  private void failed(Throwable failure) {
    Code code = WorkloadClient.codeOf(failure);
    Matcher gap = GAP.matcher(String.valueOf(failure.getMessage()));
    Check.that(code == Code.TOO_OLD && gap.find(), "watches: a watch has failed: %s", failure);
    List<Integer> inMap =
        truth.controller().orElseThrow().map().groups().values().stream()
            .flatMap(group -> group.nodeIds().stream())
            .toList();
    int shard = Integer.parseInt(gap.group(1));
    long lost = Long.parseLong(gap.group(2)) + 1;
    List<Integer> holders = applied.holders(shard, lost);
    Check.that(
        lost <= applied.ledger().of(shard).size() && holders.stream().noneMatch(inMap::contains),
        "watches: nodes %s have the change, but: %s",
        holders,
        failure);
    gaps++;
    start();
  }

  /** Continues in an event of its own, because a future would swallow a failed check. */
  private <T> void then(CompletableFuture<T> call, Consumer<T> next) {
    var unused =
        call.whenComplete(
            (result, failure) ->
                simulation.at(
                    0,
                    "watcher",
                    failure == null ? () -> next.accept(result) : () -> failed(failure)));
  }
}
