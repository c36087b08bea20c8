package io.flotilla.bench.simulation.cluster;

import static io.flotilla.bench.simulation.cluster.TransactionScene.A;
import static io.flotilla.bench.simulation.cluster.TransactionScene.B;
import static io.flotilla.bench.simulation.cluster.TransactionScene.RIGHT;
import static io.flotilla.bench.simulation.cluster.TransactionScene.SECOND;
import static io.flotilla.bench.simulation.cluster.TransactionScene.appendTo;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.client.cut.Cut;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What cuts hold and cost, and what their callers learn when there is none. */
@Tag("slow")
final class CutTest {
  private final TransactionScene world = new TransactionScene();
  private final Scene scene = world.scene;

  @Test
  void aCutHoldsAllOfAnAcknowledgedTransaction() {
    scene.cluster().awaitLatestLevel();
    Cut before = scene.await(world.client.cut());
    world.run(appendTo("x", A, B));
    Cut after = scene.await(world.client.cut());
    assertThat(after.position(0)).isEqualTo(before.position(0) + 1);
    assertThat(after.position(1)).isEqualTo(before.position(1) + 1);
    assertThat(world.simulation.meter().counted("flotilla_cut_failures_total")).isZero();
  }

  @Test
  void aGroupThatIsDownIsNamedAndPausesNobody() {
    scene.cluster().awaitLatestLevel();
    scene.nodes(5, 6).forEach(node -> node.crash(false));
    scene.pass(3 * SECOND);
    assertThatThrownBy(() -> scene.await(world.client.withDeadline(Duration.ofSeconds(3)).cut()))
        .hasMessageContaining("group " + RIGHT + " has no leader");
  }
}
