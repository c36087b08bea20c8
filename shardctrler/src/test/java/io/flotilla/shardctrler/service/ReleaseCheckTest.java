package io.flotilla.shardctrler.service;

import static io.flotilla.shardctrler.service.SimControllers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster whose third node runs another release. */
final class ReleaseCheckTest {
  private final SimControllers cluster = new SimControllers(7);
  private final SimServer third = cluster.servers.get(2);

  @ParameterizedTest
  @ValueSource(strings = {"0.9.0", "0.9.12", "0.10.0", "0.11.1", "1.0.0"})
  void aReleaseFromTheLastOneOnVotesAndFollows(String release) {
    cluster.join(1);
    third.actAs(release);
    third.install(FeatureLevel.LATEST);
    cluster.servers.get(0).process().crash(false);
    cluster.simulation.runFor(10 * SECOND);
    assertThat(cluster.leader()).isPresent();
    assertThat(third.heard()).contains(2);
    assertThat(cluster.servers.get(1).notices())
        .noneMatch(line -> line.contains("does not work with it"));
  }

  @ParameterizedTest
  @CsvSource({
    "0.8.0, 7, runs a release before 0.9",
    "0.5.1, 5, announces feature level 5",
    "0.9.0, 6, announces feature level 6"
  })
  void anOlderNodeGetsNoMessageAndHasNoVoteUntilItIsUpgraded(
      String release, int level, String reason) {
    SimControllers old = OldCluster.stopped(7);
    SimServer left = old.servers.get(2);
    left.actAs(release);
    left.install(level);
    old.servers.get(0).install(FeatureLevel.LATEST);
    old.simulation.runFor(20 * SECOND);
    assertThat(old.leader()).as("a leader with the vote of node 3").isEmpty();
    assertThat(old.servers.get(0).notices())
        .filteredOn(line -> line.startsWith("node 3 " + reason))
        .hasSize(1);
    old.servers.get(1).install(FeatureLevel.LATEST);
    old.simulation.runFor(20 * SECOND);
    assertThat(old.leader()).isPresent();
    assertThat(left.heard()).isEmpty();
    left.actAs("");
    left.install(FeatureLevel.LATEST);
    old.servers.get(0).process().crash(false);
    old.simulation.runFor(20 * SECOND);
    assertThat(old.leader()).isPresent();
  }
}
