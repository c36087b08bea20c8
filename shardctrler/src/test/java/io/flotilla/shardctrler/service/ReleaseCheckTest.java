package io.flotilla.shardctrler.service;

import static io.flotilla.shardctrler.service.SimControllers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.raft.RaftConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A cluster at level 4 whose nodes run this release, the previous one, or an older one. */
final class ReleaseCheckTest {
  private final SimControllers cluster =
      new SimControllers(7, ControllerConfig.DEFAULT, RaftConfig.DEFAULT, FeatureLevel.FOURTH);

  @Test
  void nodesThatOnlyAnnounceAnOldLevelAreNotRefused() {
    cluster.join(1);
    cluster.servers.get(0).install(FeatureLevel.LATEST);
    cluster.simulation.runFor(20 * SECOND);

    assertThat(cluster.servers).allMatch(server -> server.failures().isEmpty());
    assertThat(refusals()).isEmpty();
  }

  @Test
  void aNodeThatSkipsAReleaseStopsWithOneLine() {
    cluster.join(1);
    SimServer first = cluster.servers.get(0);
    first.process().crash(false);
    cluster.servers.subList(1, 4).forEach(server -> install(server, true));
    cluster.simulation.runFor(SECOND);

    first.install(FeatureLevel.LATEST);
    cluster.simulation.runFor(SECOND);

    assertThat(first.failures())
        .singleElement()
        .asString()
        .matches("nodes \\[2, 3.*] run release 0.4 or older.*upgrade to 0.5.1 first");
  }

  @Test
  void aNodeThatWasLeftBehindIsNotHeardUntilItIsUpgraded() {
    cluster.join(1);
    SimServer third = cluster.servers.get(2);
    install(third, true);
    cluster.simulation.runFor(10 * SECOND);

    assertThat(refusals()).isNotEmpty().allMatch(line -> line.contains("from node 3, which runs"));
    assertThat(cluster.servers).allMatch(server -> server.failures().isEmpty());
    cluster.servers.get(0).process().crash(false);
    cluster.simulation.runFor(10 * SECOND);
    assertThat(cluster.leader()).as("a leader with the vote of node 3").isEmpty();

    install(third, false);
    cluster.simulation.runFor(20 * SECOND);
    assertThat(cluster.leader()).isPresent();
  }

  private static void install(SimServer server, boolean isTooOld) {
    server.actTooOld(isTooOld);
    server.install(FeatureLevel.FOURTH);
  }

  private List<String> refusals() {
    return cluster.servers.stream()
        .flatMap(server -> server.notices().stream())
        .filter(line -> line.contains("release 0.4 or older"))
        .toList();
  }
}
