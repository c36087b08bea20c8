package io.flotilla.bench.simulation.copies.mirror;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.PageKey;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.bench.simulation.cluster.SimStandby;
import io.flotilla.bench.simulation.workload.PagedRows;
import io.flotilla.client.Transaction;
import io.flotilla.copies.LiveWriter;
import io.flotilla.copies.line.JsonLine;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Collections on a standby, which has another shard count. */
@Tag("slow")
final class MirroredCollectionsTest extends TwoSites {
  private static final ByteString COPIED = copyFromUtf8("copied");
  private static final ByteString FOLLOWED = copyFromUtf8("{followed");

  @Test
  void theFirstCopyAndTheFeedCarryThemAndAStandbyCannotSweep() {
    write(east, PagedRows.writing(COPIED, 1, "a", "b"));
    follow();
    write(east, PagedRows.writing(FOLLOWED, 2, "c"));
    awaitCuts();

    assertThat(read(west, COPIED)).containsExactly("a", "b");
    assertThat(read(west, FOLLOWED)).containsExactly("c");

    ByteString page = new PageKey(FOLLOWED, 2, 1).bytes();
    Transaction sweep =
        Transaction.always().then(LiveWriter.writeOf(new JsonLine.Change(page, Optional.empty())));
    assertThatThrownBy(() -> write(west, sweep)).hasMessageContaining("is a standby");
    write(east, sweep);
    awaitCuts();
    assertThat(await(west.operator().get(page))).isEmpty();
  }

  @Test
  void theWayBackListsAndUndoesTheLostPages() {
    write(east, PagedRows.writing(COPIED, 1, "old"));
    follow().kill();
    promoteWithout(east, west);
    write(east, PagedRows.writing(COPIED, 1, "lost", "lost"));

    mirrorAndUndo(west, east);
    awaitCuts();

    assertThat(read(east, COPIED)).containsExactly("old");
    assertThat(await(east.operator().get(new PageKey(COPIED, 1, 2).bytes()))).isEmpty();
    assertThat(lines).hasSize(3).allMatch(line -> line.change().isCollection());
  }

  @Test
  void aStandbyBelowTheirLevelIsRefusedInTheFeedAndInACopy() {
    SimCluster old = new SimCluster(simulation, shape(2), "old-");
    ClusterNode node = old.nodes().get(0);
    node.configure(config -> config.withFeatureLevel(FeatureLevel.FIFTH));
    node.process().crash(false);
    node.restart();
    old.bootstrap();
    old.awaitLevel(FeatureLevel.FIFTH);
    write(east, PagedRows.writing(COPIED, 0));
    assertRefused(mirrorAndUndo(east, old), "the standby needs feature level 6 for collections");

    await(east.operator().delete(COPIED));
    SimStandby.Job<Void> mirror = mirrorAndUndo(east, old);
    awaitCuts();
    write(east, PagedRows.writing(COPIED, 0));
    assertRefused(mirror, "the standby needs feature level 6 for collections");
    assertThat(rows(old)).isEmpty();
  }

  private void write(SimCluster cluster, Transaction transaction) {
    await(cluster.operator().transact(transaction));
  }

  private List<String> read(SimCluster cluster, ByteString key) {
    return await(PagedRows.read(cluster.operator(), key));
  }
}
