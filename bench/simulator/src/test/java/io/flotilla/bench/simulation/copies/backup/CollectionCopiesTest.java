package io.flotilla.bench.simulation.copies.backup;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.PageKey;
import io.flotilla.bench.simulation.cluster.ClusterConfig;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.bench.simulation.copies.SimProcess;
import io.flotilla.bench.simulation.workload.PagedRows;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.Transaction;
import io.flotilla.copies.LiveWriter;
import io.flotilla.copies.backup.BackupSeries;
import io.flotilla.copies.backup.Restore;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.ScanRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Backups and restores of collections, whose keys have all kinds of braces and lengths. */
@Tag("slow")
final class CollectionCopiesTest {
  private static final List<String> NAMES =
      List.of("plain", "{tag}x", "{open", "{}odd}", "k".repeat(KeyLimits.KEY_BYTES_MAX - 2));
  private static final List<String> SAVED = List.of("one", "x".repeat(5_000));
  private static final ByteString SMALL = copyFromUtf8("p/small");
  private static final ByteString PLAIN = copyFromUtf8("p/plain");

  private final CopyScene scene = new CopyScene();

  CollectionCopiesTest() {
    for (String name : NAMES) {
      write(PagedRows.writing(key("p/", name), 7, SAVED.toArray(String[]::new)));
    }
    write(PagedRows.writing(SMALL, 0));
    write(PagedRows.writing(copyFromUtf8("outside"), 7, "saved"));
    scene.backUp();
  }

  @Test
  void aClusterWithAnotherShardCountGetsThemWhole() {
    // Only its type changes, which an incremental backup must notice.
    ByteString value = scene.await(scene.client.get(SMALL)).orElseThrow();
    scene.await(scene.client.put(SMALL, value));
    scene.backUp();
    SimCluster target = cluster(FeatureLevel.LATEST);

    scene.finish(restoreInto(target));

    for (String name : NAMES) {
      assertThat(scene.await(PagedRows.read(target.operator(), key("p/", name)))).isEqualTo(SAVED);
    }
    assertThat(scene.await(target.operator().getVersioned(SMALL)).orElseThrow().isCollection())
        .isFalse();
    assertThat(scene.await(target.operator().count(Range.all()))).isEqualTo(NAMES.size() + 2);
  }

  @Test
  void aClusterBelowTheirLevelIsRefusedBeforeItIsTouched() {
    SimCluster target = cluster(FeatureLevel.FIFTH);
    SimProcess restore = restoreInto(target);
    scene.until("the restore ends", () -> !restore.isRunning());

    assertThat(restore.failure().orElseThrow())
        .hasMessageStartingWith("nothing was restored: the cluster needs feature level 6");
    assertThat(scene.await(target.operator().reservations().look()).purpose()).isEmpty();
    assertThatThrownBy(() -> scene.await(target.operator().transact(PagedRows.writing(SMALL, 0))))
        .hasMessageContaining("feature level is too low");
  }

  @Test
  void aReplacedCollectionSharesNoPageWithTheLiveOne() {
    write(PagedRows.writing(PLAIN, 7, "later", "later", "later"));
    write(PagedRows.writing(copyFromUtf8("outside"), 7, "later"));

    restore(Restore.Mode.REPLACE, "p/", Restore.Sequel.NONE);

    assertThat(read(PLAIN)).isEqualTo(SAVED);
    assertThat(read(SMALL)).isEmpty();
    assertThat(read(copyFromUtf8("outside"))).containsExactly("later");
    assertThat(scene.await(scene.client.get(new PageKey(PLAIN, 7, 1).bytes())))
        .contains(copyFromUtf8("later!"));
    assertThat(pages("")).noneMatch(PageKey::isClaim);
  }

  @Test
  void pagesFollowTheirHeadsIntoAnotherPrefix() {
    restore(Restore.Mode.BESIDE, "q/", Restore.Sequel.NONE);

    NAMES.forEach(name -> assertThat(read(key("q/", name))).isEqualTo(SAVED));
    assertThat(pages("q/")).hasSize(NAMES.size() * SAVED.size());
  }

  @Test
  void onlyMissingDecidesByHeadsAndTakesTheLastArchivedPages() {
    ByteString deleted = key("p/", "{open");
    scene.await(scene.client.delete(deleted));
    scene.await(scene.client.put(SMALL, PLAIN));
    write(PagedRows.writing(PLAIN, 8, "later"));
    List<PageKey> before = pages("p/plain");

    restore(
        Restore.Mode.ONLY_MISSING,
        "p/",
        sink -> sink.write(PagedRows.rows(deleted, 7, List.of("archived")).get(1)));

    assertThat(read(deleted)).containsExactly("archived", SAVED.get(1));
    assertThat(read(PLAIN)).containsExactly("later");
    assertThat(pages("p/plain")).isEqualTo(before);
    assertThat(scene.await(scene.client.get(SMALL))).contains(PLAIN);
  }

  @Test
  void anArchivedDeleteOfAHeadLeavesItsPagesUnclaimed() {
    restore(
        Restore.Mode.BESIDE,
        "q/",
        sink -> sink.write(new JsonLine.Change(PLAIN, Optional.empty())));

    assertThat(scene.await(scene.client.get("q/plain"))).isEmpty();
    assertThat(pages("q/plain")).isNotEmpty().noneMatch(PageKey::isClaim);
  }

  @Test
  void aHeadIsPublishedOnlyWhileItsClaimLasts() {
    long[] nanos = {0};
    LiveWriter writer = new LiveWriter(scene.client, 1, () -> nanos[0], false);
    scene.await(writer.write(PagedRows.rows(PLAIN, 8, List.of("new"))));
    ByteString claim = new PageKey(PLAIN, 9, 0).bytes();
    long version = scene.await(scene.client.getVersioned(claim)).orElseThrow().version();
    assertThat(read(PLAIN)).isEqualTo(SAVED);

    nanos[0] += Duration.ofMinutes(11).toNanos();
    scene.await(writer.write(new JsonLine.Change(SMALL, Optional.empty())));
    assertThat(scene.await(scene.client.getVersioned(claim)).orElseThrow().version())
        .isGreaterThan(version);
    write(
        Transaction.always()
            .then(LiveWriter.writeOf(new JsonLine.Change(claim, Optional.empty()))));

    assertThatThrownBy(() -> scene.await(writer.finish()))
        .hasMessageContaining("'p/plain' are missing");
    assertThat(read(PLAIN)).isEqualTo(SAVED);
  }

  private SimCluster cluster(int level) {
    SimCluster cluster =
        new SimCluster(
            scene.simulation, ClusterConfig.smallest().with(1, 2).withShards(32), "restored-");
    ClusterNode node = cluster.nodes().get(0);
    node.configure(config -> config.withFeatureLevel(level));
    node.process().crash(false);
    node.restart();
    cluster.bootstrap();
    cluster.awaitLevel(level);
    return cluster;
  }

  private SimProcess restoreInto(SimCluster target) {
    Restore.Options options = new Restore.Options(Restore.Mode.CLUSTER, Set.of(), false);
    FlotillaClient client = target.client("restorer", Duration.ofSeconds(10));
    return scene.start(
        (job, series) ->
            new Restore(client, job.seams(), options)
                .run(BackupSeries.choose(series), Restore.Sequel.NONE));
  }

  private void restore(Restore.Mode mode, String into, Restore.Sequel sequel) {
    Restore.Options options =
        new Restore.Options(mode, copyFromUtf8("p/"), copyFromUtf8(into), Set.of(), false);
    scene.run(
        (job, series) ->
            new Restore(job.client(), job.seams(), options)
                .run(BackupSeries.choose(series), sequel));
  }

  private List<PageKey> pages(String prefix) {
    ScanRequest scan =
        ScanRequest.newBuilder()
            .setPrefix(PageKey.below(copyFromUtf8(prefix)))
            .setWithPages(true)
            .setLimit(100)
            .build();
    return scene.await(scene.client.scan(scan)).getRowsList().stream()
        .map(row -> PageKey.parse(row.getKey()).orElseThrow())
        .toList();
  }

  private void write(Transaction transaction) {
    scene.await(scene.client.transact(transaction));
  }

  private List<String> read(ByteString key) {
    return scene.await(PagedRows.read(scene.client, key));
  }

  private static ByteString key(String prefix, String name) {
    return copyFromUtf8(prefix + name);
  }
}
