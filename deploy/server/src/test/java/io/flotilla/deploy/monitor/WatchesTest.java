package io.flotilla.deploy.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.Meter;
import io.flotilla.deploy.events.EventLog;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.sim.SimMeter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** How samples of a node become events and readiness. */
final class WatchesTest {
  private static final long GRACE = QuorumWatch.GRACE_NANOS;
  private static final GroupId ONE = new GroupId(1, 1);
  private static final GroupId TWO = new GroupId(2, 1);

  private final List<String> events = new ArrayList<>();
  private final EventLog log =
      new EventLog(() -> Instant.EPOCH, List.of(), line -> events.add(line.split(" ", 4)[3]));
  private final SimMeter meter = new SimMeter();
  private final QuorumWatch quorums = new QuorumWatch(1, log, meter);

  @Test
  void aShortElectionIsNoOutage() {
    quorums.sample(0, Map.of(ONE, ledBy(0)), Set.of());
    assertThat(meter.gauged("flotilla_raft_groups_without_leader")).isOne();
    assertThat(quorums.hasNoWorkingGroup()).isTrue();
    assertThat(quorums.isCutOff()).isFalse();
    quorums.sample(GRACE, Map.of(ONE, ledBy(2)), Set.of(3));

    assertThat(events).isEmpty();
  }

  @Test
  void aLeaderWithoutLinksToItsFollowersIsCutOff() {
    for (int i = 0; i < 3; i++) {
      quorums.sample(i * GRACE, Map.of(ONE, ledBy(1)), Set.of(2, 3));
    }
    assertThat(quorums.isCutOff()).isTrue();
    assertThat(meter.gauged("flotilla_raft_groups_without_majority")).isOne();

    quorums.sample(3 * GRACE, Map.of(ONE, ledBy(1)), Set.of(3));
    assertThat(quorums.isCutOff()).isFalse();
    assertThat(events)
        .containsExactly(
            "node 1 reaches no majority of group 1", "group 1 is available on node 1 after 6 s");
  }

  @Test
  void aNodeWithOneWorkingGroupOrWithoutGroupsIsNotCutOff() {
    quorums.sample(0, Map.of(ONE, ledBy(0), TWO, ledBy(2)), Set.of());
    quorums.sample(GRACE, Map.of(ONE, ledBy(0), TWO, ledBy(2)), Set.of());
    assertThat(events).containsExactly("node 1 knows no leader of group 1");
    assertThat(quorums.isCutOff()).isFalse();

    quorums.sample(2 * GRACE, Map.of(), Set.of());
    assertThat(quorums.isCutOff()).isFalse();
  }

  @Test
  void eachChangeOfTheDiskIsLoggedOnce() {
    ConditionWatch conditions = new ConditionWatch(log, meter);
    List.of(false, true, true, false, false)
        .forEach(isFull -> conditions.sample(report().setDiskFull(isFull).build()));

    assertThat(events)
        .containsExactly(
            "the disk of node 1 is full: the node takes no writes",
            "the disk of node 1 has free space again");
  }

  @Test
  void slownessIsLoggedOnceAndExported() {
    Map<String, Double> gauges = new TreeMap<>();
    ConditionWatch conditions = new ConditionWatch(log, new Labels(gauges));
    NodeHealth found = report().setLinkSlow(true).setSlowMs(200).setSlowPeersMs(1).build();
    conditions.sample(report().build());
    conditions.sample(found);
    conditions.sample(found);
    assertThat(gauges).containsEntry("LINK", 1.0).containsEntry("DISK", 0.0);

    conditions.sample(report().build());
    assertThat(gauges).containsEntry("LINK", 0.0);
    assertThat(events)
        .containsExactly(
            "the link of node 1 is slow: round trips wait 200 ms, and 1 ms on its peers",
            "the link of node 1 is no longer slow");
  }

  @Test
  void eachCauseOfAStartFaultIsLoggedButNotEachFigureOfAShortage() {
    ConditionWatch conditions = new ConditionWatch(log, meter);
    conditions.sample(report().setNoSpace("2 MiB are left").setStartFault("no key").build());
    conditions.sample(report().setNoSpace("1 MiB is left").setStartFault("no log").build());
    assertThat(meter.gauged("flotilla_disk_above_quota")).isOne();
    assertThat(meter.gauged("flotilla_node_start_fault")).isOne();

    conditions.sample(report().build());
    assertThat(events)
        .containsExactly(
            "2 MiB are left; delete data, add a node or free space there",
            "node 1 may not be able to start again: no key",
            "node 1 may not be able to start again: no log",
            "the disk of node 1 has enough space again",
            "the files of node 1 are in order again");
  }

  private static NodeHealth.Builder report() {
    return NodeHealth.newBuilder().setNode(1);
  }

  /** Keeps the gauges by their label. */
  private record Labels(Map<String, Double> gauges) implements Meter {
    @Override
    public void gauge(String name, String label, double value) {
      gauges.put(label, value);
    }

    @Override
    public void gauge(String name, double value) {}

    @Override
    public void count(String name, long increment) {}

    @Override
    public void observe(String name, double value) {}
  }

  private static GroupStatus ledBy(int leader) {
    LogPosition last = new LogPosition(1, 1);
    return new GroupStatus(
        leader == 1 ? GroupStatus.Role.LEADER : GroupStatus.Role.FOLLOWER,
        1,
        leader,
        1,
        last,
        last,
        Membership.of(List.of(1, 2, 3)));
  }
}
