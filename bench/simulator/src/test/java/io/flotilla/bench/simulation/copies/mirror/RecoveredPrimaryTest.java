package io.flotilla.bench.simulation.copies.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.bench.simulation.cluster.ClusterConfig;
import io.flotilla.bench.simulation.scene.RecoveryTool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a forced recovery of the primary, the standby may have the only copy of some writes. */
@Tag("slow")
final class RecoveredPrimaryTest extends TwoSites {
  /** Each group gets some. */
  private static final int KEYS = 16;

  @Override
  ClusterConfig shapeOfEast() {
    return ClusterConfig.smallest().with(5, 5);
  }

  @Test
  void theStandbyKeepsItsKeysUntilTheOperatorDecides() {
    put(east, "a", "before");
    follow().kill();
    east.nodes().subList(3, 5).forEach(node -> node.process().crash(true));
    assertThat(new RecoveryTool(east, "tool").run()).isEmpty();
    await(east.operator().delete("a"));
    commands.useDefaultDeadline();

    assertRefused(commands.mirror(INTERVAL, this), "either promote the standby, or");
    assertThat(rows(west)).containsExactly("a=before");
    mirrorAndUndo(east, west);
    awaitCuts();

    assertThat(lost).containsExactly("a=before");
    assertThat(rows(west)).isEmpty();
  }

  @Test
  void aRecoveredOldPrimaryMayBeOlderThanItsSuccessor() {
    putAll("older");
    simulation.runFor(5 * SECOND);
    east.nodes().get(2).process().crash(false);
    putAll("newer");
    follow().kill();
    promoteWithout(east, west);
    east.nodes().subList(3, 5).forEach(node -> node.process().crash(true));
    east.nodes().get(2).restart();
    simulation.runFor(5 * SECOND);
    assertThat(new RecoveryTool(east, "tool").run()).isEmpty();
    commands.useDefaultDeadline();

    assertRefused(commands.mirror(INTERVAL, this), "newer or older");
    mirrorAndUndo(east, west);
    awaitCuts();

    assertThat(lines).isNotEmpty().allMatch(line -> line.expect().isEmpty());
    assertThat(rows(east)).hasSize(KEYS).allMatch(row -> row.endsWith("=newer"));
  }

  private void putAll(String value) {
    for (int key = 0; key < KEYS; key++) {
      put(east, "k" + key, value);
    }
  }
}
