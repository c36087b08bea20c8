package io.flotilla.deploy.ctl.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.health.NodeReports;
import io.flotilla.internal.v1.NodeHealth;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What {@code ctl verify} says beside its table. */
final class VerifyWarningsTest {
  @Test
  void namesSilentNodesAndOnlyTheDamageThatWasFoundMeanwhile() {
    NodeReports atStart = new NodeReports(Map.of("a", node(1, 4), "b", node(2, 0)));
    NodeReports atEnd = new NodeReports(Map.of("a", node(1, 4), "b", node(2, 1)));

    assertThat(VerifyWarnings.ofDamage(atStart, atEnd))
        .containsExactly("node 2 has found damage during the check; see 'ctl events'");
    assertThat(VerifyWarnings.ofSilence(atEnd)).containsExactly("node 3 does not respond");
  }

  private static NodeHealth node(int id, long damages) {
    NodeHealth.Builder report = NodeHealth.newBuilder().setNode(id).setDamages(damages);
    report.getTopologyBuilder().putAllNodes(Map.of(1, "a", 2, "b", 3, "c"));
    return report.build();
  }
}
