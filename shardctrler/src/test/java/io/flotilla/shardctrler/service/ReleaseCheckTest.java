package io.flotilla.shardctrler.service;

import static io.flotilla.shardctrler.service.SimControllers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.raft.RaftConfig;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cluster at an old level whose nodes run this release, the previous one, or an older one. */
final class ReleaseCheckTest {
  private SimControllers cluster;
  private int level;

  @ParameterizedTest
  @CsvSource({"4, 0.6.1", "5, 0.6.0", "5, 0.7.3", "5, 1.0.0-SNAPSHOT", "6, 0.6.1"})
  void nodesThatOnlyAnnounceAnOldLevelAreNotRefused(int clusterLevel, String release) {
    begin(clusterLevel);
    cluster.servers.subList(1, 4).forEach(server -> install(server, release));
    cluster.servers.get(0).install(FeatureLevel.LATEST);
    cluster.simulation.runFor(20 * SECOND);

    assertThat(cluster.servers).allMatch(server -> server.failures().isEmpty());
    assertThat(refusals()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"4, 0.4.0", "4, 0.5.0", "5, 0.5.1"})
  void aNodeThatSkipsAReleaseStopsWithOneLine(int clusterLevel, String release) {
    begin(clusterLevel);
    SimServer first = cluster.servers.get(0);
    first.process().crash(false);
    cluster.servers.subList(1, 4).forEach(server -> install(server, release));
    cluster.simulation.runFor(SECOND);

    first.install(FeatureLevel.LATEST);
    cluster.simulation.runFor(SECOND);

    assertThat(first.failures())
        .singleElement()
        .asString()
        .matches("nodes \\[2, 3.*] run release 0.5 or older.*upgrade to 0.6 first");
  }

  @ParameterizedTest
  @CsvSource({"4, 0.4.0", "5, 0.5.1"})
  void aNodeThatWasLeftBehindIsNotHeardUntilItIsUpgraded(int clusterLevel, String release) {
    begin(clusterLevel);
    SimServer third = cluster.servers.get(2);
    install(third, release);
    cluster.simulation.runFor(10 * SECOND);

    assertThat(refusals()).isNotEmpty().allMatch(line -> line.contains("from node 3, which runs"));
    assertThat(cluster.servers).allMatch(server -> server.failures().isEmpty());
    cluster.servers.get(0).process().crash(false);
    cluster.simulation.runFor(10 * SECOND);
    assertThat(cluster.leader()).as("a leader with the vote of node 3").isEmpty();

    install(third, "0.6.1");
    cluster.simulation.runFor(20 * SECOND);
    assertThat(cluster.leader()).isPresent();
  }

  private void begin(int clusterLevel) {
    level = clusterLevel;
    cluster = new SimControllers(7, ControllerConfig.DEFAULT, RaftConfig.DEFAULT, level);
    cluster.join(1);
  }

  private void install(SimServer server, String release) {
    server.actAs(release);
    server.install(level);
  }

  private List<String> refusals() {
    return cluster.servers.stream()
        .flatMap(server -> server.notices().stream())
        .filter(line -> line.contains("release 0.5 or older"))
        .toList();
  }
}
