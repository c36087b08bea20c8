package io.flotilla.bench.simulation.cluster;

import static io.flotilla.bench.simulation.cluster.TransactionScene.A;
import static io.flotilla.bench.simulation.cluster.TransactionScene.B;
import static io.flotilla.bench.simulation.cluster.TransactionScene.C;
import static io.flotilla.bench.simulation.cluster.TransactionScene.RIGHT;
import static io.flotilla.bench.simulation.cluster.TransactionScene.SECOND;
import static io.flotilla.bench.simulation.cluster.TransactionScene.appendTo;
import static io.flotilla.bench.simulation.cluster.TransactionScene.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.client.BackupView;
import io.flotilla.client.ChangePage;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.GroupBackup;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a view shows, and when it ends. */
@Tag("slow")
final class ViewTest {
  private final TransactionScene world = new TransactionScene();
  private final Scene scene = world.scene;
  private final FlotillaClient client = world.client;

  ViewTest() {
    scene.cluster().awaitLatestLevel();
    world.run(appendTo("old", A, B));
  }

  @Test
  void aViewOutlastsWritesMovesElectionsAndSlowReaders() {
    View view = scene.await(client.view());
    world.run(appendTo("new", A, B, C));
    scene.await(client.delete(B));
    scene.moveTo(0, RIGHT);
    int next = scene.leader(RIGHT).orElseThrow() == 4 ? 5 : 4;
    scene.await(scene.operator().admin().transferLeader(RIGHT, next));
    View later = scene.await(client.view());
    scene.pass(150 * SECOND);

    assertThat(values(view, Range.all())).containsExactly("old", "old");
    assertThat(scene.await(view.get(A))).contains(bytes("old"));
    assertThat(scene.await(view.get(C))).isEmpty();
    assertThat(scene.await(view.count(Range.all()))).isEqualTo(2);
    assertThat(values(later, Range.all())).containsExactlyInAnyOrder("oldnew", "new");
    assertThat(scene.await(view.scan(Range.all().request())).getWatchToken())
        .isEqualTo(view.cut().token().toString());
  }

  @Test
  void aBackupReadsEachGroupAtTheCut() {
    BackupView backup = scene.await(client.backupView());
    world.run(appendTo("new", A, B));
    GroupBackup right = backup.groups().get(RIGHT);

    ChangePage page = scene.await(client.replicas().changes(right, 1, ByteString.EMPTY, 0));

    assertThat(right.rows()).containsEntry(1, 1L);
    assertThat(page.version()).isEqualTo(backup.view().cut().position(1));
    assertThat(page.rows()).singleElement().matches(row -> row.hasValue(bytes("old")));
  }

  private List<String> values(View view, Range range) {
    List<String> values = new ArrayList<>();
    Optional<ByteString> after = Optional.of(ByteString.EMPTY);
    while (after.isPresent()) {
      ScanPage page = scene.await(view.scan(range.after(after.get())));
      page.rows().forEach(row -> values.add(row.value().value().toStringUtf8()));
      after = page.next();
    }
    return values;
  }
}
