package io.flotilla.deploy.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.v1.PlacementResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The headline of a placement that has no step left. */
final class PlacementTextTest {
  @Test
  void peopleSeeDrainingWhileProgramsKeepTheirState() throws IOException {
    PlacementResponse.Builder placement = PlacementResponse.newBuilder();
    placement.addNodesBuilder().setState("drained").setDraining(true);
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    ByteArrayOutputStream json = new ByteArrayOutputStream();

    PlacementText.print(new PrintStream(text, true, StandardCharsets.UTF_8), placement.build());
    JsonText.print(
        new PrintStream(json, true, StandardCharsets.UTF_8), PlacementText.json(placement.build()));

    assertThat(text.toString(StandardCharsets.UTF_8))
        .contains("draining")
        .doesNotContain("drained");
    assertThat(json.toString(StandardCharsets.UTF_8).replaceAll("\\s", ""))
        .contains("\"state\":\"drained\"", "\"draining\":true");
  }

  @Test
  void unevenReplicaCountsAreNotCalledBalanced() {
    assertThat(headline("up", 11)).endsWith(", balanced");
    assertThat(headline("drained", 0)).endsWith(", balanced");
    assertThat(headline("lost", 0)).endsWith(", balanced");
    assertThat(headline("up", 6)).doesNotContain("balanced").contains("uneven");
  }

  private static String headline(String state, int replicas) {
    PlacementResponse.Builder placement =
        PlacementResponse.newBuilder().setEnabled(true).setBalanced(true);
    placement.addNodesBuilder().setHoldsData(true).setState("up").setReplicas(12);
    placement.addNodesBuilder().setHoldsData(true).setState(state).setReplicas(replicas);
    return PlacementText.headline(placement.build());
  }
}
