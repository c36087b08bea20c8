package io.flotilla.bench.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.shard.KeySlot;
import io.flotilla.bench.simulation.cluster.AppliedChanges.Change;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ScanRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** An application that scans, watches, pauses and resumes, and checks all that it gets. */
final class JudgedWatcher {
  private static final long PAUSE_NANOS_MAX = 2_000_000_000L;
  private static final Pattern GAP = Pattern.compile("shard (\\d+) after version (\\d+)");

  int delivered;

  private final Scene scene;
  private final AppliedChanges truth;
  private final WatchSpec spec;
  private final FlotillaClient client;
  private final RandomGenerator random;
  private final String cluster;
  private long[] seen;

  JudgedWatcher(Scene scene, AppliedChanges truth, WatchSpec spec, String name) {
    this.scene = scene;
    this.truth = truth;
    this.spec = spec;
    this.cluster = WatchScene.clusterOf(scene);
    // Longer than the faults last, so no unreachable node excuses a TOO_OLD.
    this.client = scene.client(name, Duration.ofSeconds(30));
    this.random = scene.simulation().random(name);
    this.seen = new long[scene.shards()];
    scan();
  }

  boolean hasSeenAll() {
    return IntStream.range(0, seen.length).allMatch(shard -> expected(shard).isEmpty());
  }

  private Optional<Change> expected(int shard) {
    return truth.of(shard).tailMap(seen[shard], false).values().stream()
        .filter(
            change ->
                spec.isPrefix()
                    ? change.key().startsWith(spec.key())
                    : change.key().equals(spec.key()))
        .findFirst();
  }

  private void scan() {
    then(
        client.scan(ScanRequest.newBuilder().setPrefix(spec.key()).setLimit(1_000).build()),
        page -> {
          WatchToken token = WatchToken.parse(page.getWatchToken());
          seen = token.positions(cluster, 0, seen.length);
          page.getRowsList().forEach(this::checkRow);
          then(client.watch(spec.from(token)), this::read);
        });
  }

  private void checkRow(KeyValue row) {
    int shard = KeySlot.shard(row.getKey(), seen.length);
    assertThat(
            truth.of(shard).headMap(seen[shard], true).descendingMap().values().stream()
                .filter(change -> change.key().equals(row.getKey()))
                .findFirst()
                .map(Change::version))
        .as("the row's version at the token of its scan")
        .contains(row.getVersion());
  }

  private void read(Watch watch) {
    then(
        watch.next(),
        changes -> {
          for (KeyChange change : changes) {
            int shard = KeySlot.shard(change.key(), seen.length);
            assertThat(expected(shard))
                .contains(new Change(change.key(), change.value(), change.version()));
            seen[shard] = change.version();
            delivered++;
            if (random.nextInt(40) == 0) {
              watch.close();
              WatchSpec again =
                  spec.isPrefix()
                      ? spec.from(WatchToken.parse(change.token().toString()))
                      : spec.afterVersion(change.version());
              scene
                  .simulation()
                  .at(
                      random.nextLong(PAUSE_NANOS_MAX),
                      "resume",
                      () -> then(client.watch(again), this::read));
              return;
            }
          }
          read(watch);
        });
  }

  private void failed(Throwable failure) {
    assertThat(failure).hasMessageStartingWith("too old");
    var gap = GAP.matcher(failure.getMessage()).results().findFirst().orElseThrow();
    List<Integer> inMap =
        scene.truth().controller().orElseThrow().map().groups().values().stream()
            .flatMap(group -> group.nodeIds().stream())
            .toList();
    int shard = Integer.parseInt(gap.group(1));
    long lost = Long.parseLong(gap.group(2)) + 1;
    assertThat(truth.of(shard)).containsKey(lost);
    assertThat(truth.holders(shard, lost)).as(failure.getMessage()).noneMatch(inMap::contains);

    scan();
  }

  /** Continues in an event of its own, because a future would swallow a failed assertion. */
  private <T> void then(CompletableFuture<T> call, Consumer<T> next) {
    var unused =
        call.whenComplete(
            (result, failure) ->
                scene
                    .simulation()
                    .at(
                        0,
                        "watcher",
                        failure == null ? () -> next.accept(result) : () -> failed(failure)));
  }
}
